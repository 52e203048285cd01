#include "broker/server/transaction/marker_sender.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/network/rpc/peer_methods.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kShortestMarkerPause = Duration::Milliseconds(10);
constexpr Duration kLongestMarkerPause = Duration::Seconds(1);

}  // namespace

MarkerSender::MarkerSender(transaction::WriteMarkers markers, LeaderEpoch coordinator_epoch,
                           InterBrokerClient& peers, std::function<void()> done)
    : markers_(std::move(markers)),
      coordinator_epoch_(coordinator_epoch),
      peers_(peers),
      done_(std::move(done)),
      started_at_(peers.executor().clock().Now()) {}

void MarkerSender::Start() {
  SendToPartitions({markers_.partitions.begin(), markers_.partitions.end()});
  for (const std::string& group : markers_.groups) SendToGroup(group);
}

bool MarkerSender::IsDeleted(const PartitionId& id) const {
  const MetadataImage& image = peers_.image();
  return image.FindPartition(id) == nullptr && image.position().index >= markers_.metadata_index;
}

std::string MarkerSender::NameOf(const PartitionId& id) const {
  const Topic* topic = peers_.image().FindTopicIncludingDeleted(id.topic);
  return topic == nullptr ? ToString(id) : absl::StrCat(topic->name, "-", id.index.value());
}

void MarkerSender::SendToPartitions(const std::vector<PartitionId>& partitions) {
  std::map<std::string, std::vector<PartitionId>> by_leader;
  std::vector<PartitionId> leaderless;
  for (const PartitionId& id : partitions) {
    if (IsDeleted(id)) {
      markers_.partitions.erase(id);
    } else if (const auto leader = peers_.LeaderOf(id); leader.ok()) {
      by_leader[*leader].push_back(id);
    } else {
      leaderless.push_back(id);
    }
  }
  for (const auto& [leader, led] : by_leader) SendToLeader(leader, led);
  if (!leaderless.empty()) SendToLeader(peers_.LeaderOf(leaderless.front()), leaderless);
  if (markers_.partitions.empty() && markers_.groups.empty()) Retry([this] { FinishIfDone(); });
}

void MarkerSender::SendToLeader(const absl::StatusOr<std::string>& leader,
                                const std::vector<PartitionId>& partitions) {
  v1::WriteMarkersRequest request;
  request.set_producer_id(markers_.marker.producer_id.value());
  request.set_producer_epoch(markers_.marker.producer_epoch.value());
  request.set_transaction_number(markers_.marker.number);
  request.set_commit(markers_.marker.is_commit);
  request.set_coordinator_epoch(coordinator_epoch_.value());
  for (const PartitionId& id : partitions) {
    v1::TransactionPartition& partition = *request.add_partitions();
    partition.set_topic_id(id.topic.ToBytes());
    partition.set_partition(id.index.value());
  }
  peers_.Call(
      leader, peer_methods::kWriteMarkers, std::move(request),
      lifetime_.Guard([this, partitions](const absl::StatusOr<v1::WriteMarkersResponse>& response) {
        std::vector<PartitionId> failed;
        for (int i = 0; i < std::ssize(partitions); ++i) {
          const PartitionId& id = partitions[static_cast<size_t>(i)];
          absl::Status status = response.status();
          if (status.ok())
            status = i < response->partitions_size()
                         ? StatusFromError(response->partitions(i).error())
                         : MalformedMessage("WriteMarkers");
          if (status.ok()) {
            markers_.partitions.erase(id);
            continue;
          }
          if (failed.empty())
            last_error_ = absl::StrCat("partition ", NameOf(id), ": ", Describe(status));
          failed.push_back(id);
        }
        if (failed.empty()) return FinishIfDone();
        Retry([this, failed] { SendToPartitions(failed); });
      }));
}

void MarkerSender::SendToGroup(const std::string& group) {
  v1::EndGroupTransactionRequest request;
  request.set_group(group);
  request.set_producer_id(markers_.marker.producer_id.value());
  request.set_transaction_number(markers_.marker.number);
  request.set_commit(markers_.marker.is_commit);
  peers_.Call(peers_.CoordinatorOf(kConsumerOffsetsTopic, group),
              peer_methods::kEndGroupTransaction, std::move(request),
              lifetime_.Guard([this, group](const auto& response) {
                if (!response.ok()) {
                  last_error_ = absl::StrCat("group ", group, ": ", Describe(response.status()));
                  return Retry([this, group] { SendToGroup(group); });
                }
                markers_.groups.erase(group);
                FinishIfDone();
              }));
}

void MarkerSender::Retry(std::function<void()> task) {
  Executor& executor = peers_.executor();
  const Duration pause = std::clamp((executor.clock().Now() - started_at_) / 10,
                                    kShortestMarkerPause, kLongestMarkerPause);
  executor.PostAfter(pause, lifetime_.Guard(std::move(task)));
}

void MarkerSender::FinishIfDone() {
  if (markers_.partitions.empty() && markers_.groups.empty() && done_)
    std::exchange(done_, nullptr)();
}

}  // namespace conclave::broker
