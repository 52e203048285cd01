#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_METADATA_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_METADATA_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/kafka/error_code.h"
#include "common/data/kafka/messages/metadata.h"

namespace conclave::link {

// The greatest offset that a link accepts from a source; see docs/decisions/0081-links.md.
inline constexpr int64_t kMaxSourceOffset = int64_t{1} << 44;

// Names a partition of the source, and the broker that leads it in one epoch.
struct SourceLeader {
  std::string topic;
  TopicId topic_id;
  int32_t partition = 0;
  std::string endpoint;
  int32_t epoch = -1;
};

struct SourceTopic {
  struct Leadership {
    int32_t broker = -1;
    int32_t epoch = -1;
  };

  // The topic's id at the source; the zero id if the source reports no ids.
  TopicId id;
  std::vector<Leadership> partitions;
  size_t replicas = 0;
};

// The brokers and the topics of a source, as one of its brokers has reported them.
struct SourceMetadata {
  // Converts a Metadata response. Returns CORRUPT_MESSAGE if the response contradicts itself or has
  // invalid names. Returns NOT_READY if the broker cannot describe a topic, so that the caller asks
  // another broker instead of taking the topic for deleted.
  static absl::StatusOr<SourceMetadata> From(const kafka::MetadataResponse& response);

  // Adds the topics and partitions of another broker's view, and prefers greater leader epochs.
  void Merge(const SourceMetadata& other);
  // Looks up a topic of the source. `id` is the id that the topic had when the link began to copy
  // it; it may be empty. The errors tell an operator what to do about a topic that was deleted or
  // created anew.
  absl::StatusOr<const SourceTopic*> GetTopic(const std::string& name, const std::string& id) const;
  absl::StatusOr<SourceLeader> GetLeader(const std::string& topic, const std::string& id,
                                         int32_t partition) const;

  // Returns false if the topic exists, and has a partition without a leader.
  bool HasAllLeaders(const std::string& topic) const;

  std::string cluster_id;
  // The addresses (host:port), by the ids of the brokers.
  std::map<int32_t, std::string> brokers;
  std::map<std::string, SourceTopic> topics;
};

// Converts an error code from the source cluster to a status. `what` names the attempted action. If
// the link lacks a permission, the error has the code INVALID_CONFIG and names `permission`.
absl::Status SourceError(kafka::ErrorCode code, const char* what, const char* permission);
// Returns the CORRUPT_MESSAGE for an answer of a source that has this defect.
absl::Status InvalidAnswer(const std::string& defect);
// Returns at most 300 bytes of a text from a source, in a form that is safe for logs and messages.
std::string SourceText(std::string_view text);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_METADATA_H_
