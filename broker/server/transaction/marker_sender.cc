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
// The appends to so many partitions need about as much memory as the call itself.
constexpr size_t kPartitionsPerWeight = 32;

}  // namespace

MarkerSender::MarkerSender(transaction::WriteMarkers markers, LeaderEpoch coordinator_epoch,
                           std::string owner, InterBrokerClient& peers, PeerCallLimiter& limiter,
                           std::function<void()> done)
    : markers_(std::move(markers)),
      coordinator_epoch_(coordinator_epoch),
      owner_(std::move(owner)),
      peers_(peers),
      limiter_(limiter),
      done_(std::move(done)),
      started_at_(peers.executor().clock().Now()) {}

void MarkerSender::Start() {
  SendToPartitions({markers_.partitions.begin(), markers_.partitions.end()}, /*is_retry=*/false);
  for (const std::string& group : markers_.groups) SendToGroup(group, /*is_retry=*/false);
}

bool MarkerSender::IsDeleted(const PartitionId& id) const {
  const MetadataImage& image = peers_.image();
  return image.FindPartition(id) == nullptr && image.position().index >= markers_.metadata_index;
}

std::string MarkerSender::NameOf(const PartitionId& id) const {
  const Topic* topic = peers_.image().FindTopicIncludingDeleted(id.topic);
  return topic == nullptr ? ToString(id) : absl::StrCat(topic->name, "-", id.index.value());
}

std::string MarkerSender::EndpointOf(const PartitionId& id) const {
  return peers_.LeaderOf(id).value_or("");
}

template <class Call>
void MarkerSender::Enqueue(const std::string& endpoint, bool is_retry, size_t weight, Call call) {
  limiter_.Add({owner_, endpoint, is_retry}, weight,
               [alive = lifetime_.Watch(), call = std::move(call)](const Finish& finish) {
                 if (alive.expired()) return finish(Duration());
                 call(finish);
               });
}

void MarkerSender::SendToPartitions(const std::vector<PartitionId>& partitions, bool is_retry) {
  std::map<std::string, std::vector<PartitionId>> by_leader;
  for (const PartitionId& id : partitions) {
    if (IsDeleted(id)) {
      markers_.partitions.erase(id);
    } else {
      by_leader[EndpointOf(id)].push_back(id);
    }
  }
  for (const auto& [leader, led] : by_leader) {
    Enqueue(leader, is_retry, 1 + led.size() / kPartitionsPerWeight,
            [this, leader, led, is_retry](const Finish& finish) {
              const auto is_unmoved = [&](const PartitionId& id) {
                return EndpointOf(id) == leader;
              };
              if (std::ranges::all_of(led, is_unmoved)) return CallLeader(led, finish);
              // A leader has changed while the call waited.
              finish(Duration());
              SendToPartitions(led, is_retry);
            });
  }
  if (markers_.partitions.empty() && markers_.groups.empty()) Retry([this] { FinishIfDone(); });
}

void MarkerSender::CallLeader(const std::vector<PartitionId>& partitions, const Finish& finish) {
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
  peers_.Call(peers_.LeaderOf(partitions.front()), peer_methods::kWriteMarkers, std::move(request),
              [this, alive = lifetime_.Watch(), partitions, finish](const auto& response) {
                if (alive.expired()) return finish(Duration());
                const std::vector<PartitionId> failed = RemoveWritten(partitions, response);
                finish(failed.empty() ? Duration() : RetryPause());
                if (failed.empty()) return FinishIfDone();
                Retry([this, failed] { SendToPartitions(failed, /*is_retry=*/true); });
              });
}

std::vector<PartitionId> MarkerSender::RemoveWritten(
    const std::vector<PartitionId>& partitions,
    const absl::StatusOr<v1::WriteMarkersResponse>& response) {
  std::vector<PartitionId> failed;
  for (int i = 0; i < std::ssize(partitions); ++i) {
    const PartitionId& id = partitions[static_cast<size_t>(i)];
    absl::Status status = response.status();
    if (status.ok())
      status = i < response->partitions_size() ? StatusFromError(response->partitions(i).error())
                                               : MalformedMessage("WriteMarkers");
    if (status.ok()) {
      markers_.partitions.erase(id);
      continue;
    }
    if (failed.empty())
      last_error_ = absl::StrCat("partition ", NameOf(id), ": ", Describe(status));
    failed.push_back(id);
  }
  return failed;
}

void MarkerSender::SendToGroup(const std::string& group, bool is_retry) {
  Enqueue(peers_.CoordinatorOf(kConsumerOffsetsTopic, group).value_or(""), is_retry, /*weight=*/1,
          [this, group](const Finish& finish) { CallCoordinator(group, finish); });
}

void MarkerSender::CallCoordinator(const std::string& group, const Finish& finish) {
  v1::EndGroupTransactionRequest request;
  request.set_group(group);
  request.set_producer_id(markers_.marker.producer_id.value());
  request.set_transaction_number(markers_.marker.number);
  request.set_commit(markers_.marker.is_commit);
  peers_.Call(peers_.CoordinatorOf(kConsumerOffsetsTopic, group),
              peer_methods::kEndGroupTransaction, std::move(request),
              [this, alive = lifetime_.Watch(), group, finish](const auto& response) {
                if (alive.expired()) return finish(Duration());
                finish(response.ok() ? Duration() : RetryPause());
                if (!response.ok()) {
                  last_error_ = absl::StrCat("group ", group, ": ", Describe(response.status()));
                  return Retry([this, group] { SendToGroup(group, /*is_retry=*/true); });
                }
                markers_.groups.erase(group);
                FinishIfDone();
              });
}

Duration MarkerSender::RetryPause() const {
  return std::clamp((peers_.executor().clock().Now() - started_at_) / 10, kShortestMarkerPause,
                    kLongestMarkerPause);
}

void MarkerSender::Retry(std::function<void()> task) {
  peers_.executor().PostAfter(RetryPause(), lifetime_.Guard(std::move(task)));
}

void MarkerSender::FinishIfDone() {
  if (markers_.partitions.empty() && markers_.groups.empty() && done_)
    std::exchange(done_, nullptr)();
}

}  // namespace conclave::broker
