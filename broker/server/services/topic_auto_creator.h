#ifndef CONCLAVE_BROKER_SERVER_SERVICES_TOPIC_AUTO_CREATOR_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_TOPIC_AUTO_CREATOR_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/network/rpc/request_context.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::broker {

// Creates the topics that clients ask for but that do not exist (`auto.create.topics.enable`).
//
// Not thread-safe. Destroy it after its executor has stopped.
class TopicAutoCreator {
 public:
  // The maximum number of topics being created at a time. Further topics are skipped until a client
  // asks for them again.
  static constexpr size_t kMaxInProgress = 100;

  using Done = std::function<void(absl::StatusOr<v1::CreateTopicsResponse>)>;
  // Sends a request to the controller on behalf of a client, and calls `Done` later.
  using Forward = std::function<void(v1::CreateTopicsRequest, const RequestContext&, Done)>;

  TopicAutoCreator(int32_t partitions, Forward forward)
      : partitions_(partitions), forward_(std::move(forward)) {}

  void SetPartitions(int32_t partitions) { partitions_ = partitions; }

  // Starts to create the topics that `response` reports as unknown, except for internal ones.
  void CreateUnknown(const v1::GetMetadataResponse& response, const RequestContext& caller);

 private:
  int32_t partitions_;
  const Forward forward_;
  std::set<std::string> in_progress_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_TOPIC_AUTO_CREATOR_H_
