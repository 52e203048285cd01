#ifndef CONCLAVE_BROKER_LINK_SYNC_TOPIC_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_TOPIC_SYNC_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_settings.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// The number of topics whose settings one request reads or changes.
inline constexpr size_t kTopicsAtOnce = 100;

struct TopicOmissions {
  // The reason why a selected topic is missing here, or does not follow the source, by the name of
  // the topic.
  std::map<std::string, std::string> topics;
  // Each text names a setting whose value Conclave does not accept.
  std::vector<std::string> settings;
};

// Returns the topics of the source that the link copies or should add.
std::vector<std::string> SelectedTopics(const MetadataImage& image, const v1::LinkRecord& link,
                                        const SourceMetadata& source);

// Creates the selected topics, and gives them the partitions and the settings that they have at the
// source. The metadata of the source must be fresh.
Future<absl::StatusOr<TopicOmissions>> SyncTopics(const LinkClusters& ends);

// Returns an error if one of these topics is itself a mirror at the source. An existing local topic
// must not follow such a mirror, which may lag behind, or may even be mirroring that local topic.
Future<absl::Status> CheckAreOriginals(SourceClient& source, std::vector<std::string> names);

// Returns an error if the topic with these settings is itself a mirror of a topic in this cluster.
absl::Status CheckIsNoCircle(const MetadataImage& image, const SourceSettings& settings);

// Returns the selected topics of the source that have the name of a promoted topic, which is
// deleted here or was created anew there.
std::vector<std::string> ReusedNames(const MetadataImage& image, const v1::LinkRecord& link,
                                     const SourceMetadata& source);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_TOPIC_SYNC_H_
