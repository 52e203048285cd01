#ifndef CONCLAVE_BROKER_SERVER_LINK_DESTINATION_CLIENT_H_
#define CONCLAVE_BROKER_SERVER_LINK_DESTINATION_CLIENT_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/failover_caller.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

// Sends the requests of links to the controller and to the brokers of this cluster.
//
// Not thread-safe; use it on the executor of `peers`. The references must outlive it. Destroy it
// after the executor has stopped.
class DestinationClient : public link::DestinationCluster {
 public:
  DestinationClient(BrokerId self, InterBrokerClient& peers, FailoverCaller& controllers)
      : self_(self), peers_(peers), controllers_(controllers) {}

  const MetadataImage& image() const override { return peers_.image(); }
  Future<absl::StatusOr<v1::UpdateLinkResponse>> Update(v1::UpdateLinkRequest request) override;
  Future<link::MirrorReports> DescribeCopies(uint64_t link, link::LogStarts released) override;
  Future<absl::StatusOr<v1::FindQuietTimesResponse>> FindQuietTimes(
      v1::FindQuietTimesRequest request) override;
  Future<absl::StatusOr<v1::CopyOffsetsResponse>> CopyOffsets(
      v1::CopyOffsetsRequest request) override;
  Future<absl::StatusOr<link::LocalGroups>> ListGroups(std::set<TopicId> topics) override;

  // Sends a change of a linked partition to the controller. Batches the changes of many partitions
  // into one request. After an error, the controller may still make the change.
  Future<absl::Status> UpdatePartition(uint64_t link, v1::UpdateLinkRequest::Partition change);
  // Asks the other brokers, one by one, for the source cluster's credentials with this id.
  Future<std::optional<v1::LinkLogin>> FindLogin(uint64_t id);
  // Passes the request to the leader of the partition.
  Future<absl::StatusOr<v1::VerifyLinkResponse>> Verify(PartitionId id,
                                                        v1::VerifyLinkRequest request);
  // Waits up to five seconds until the metadata meets the condition, and returns whether it does.
  Future<bool> AwaitMetadata(std::function<bool(const MetadataImage&)> condition);

 private:
  struct Waiting {
    uint64_t link = 0;
    v1::UpdateLinkRequest::Partition change;
    Future<absl::Status>::Promise result;
  };

  template <class Request, class Response>
  Future<absl::StatusOr<Response>> Call(const absl::StatusOr<std::string>& endpoint,
                                        const Method<Request, Response>& method, Request request,
                                        Duration timeout = InterBrokerClient::kTimeout);
  std::vector<std::string> ActiveEndpoints() const;
  Future<bool> SendPartitions();

  const BrokerId self_;
  InterBrokerClient& peers_;
  FailoverCaller& controllers_;
  std::deque<Waiting> waiting_;
  std::optional<Future<bool>> sending_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_DESTINATION_CLIENT_H_
