#include "broker/server/transaction/orphan_transaction_aborter.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>

#include "broker/partition/replica/replica.h"
#include "broker/server/transaction/kept_markers.h"
#include "broker/server/transaction/marker_append.h"
#include "common/base/error/error.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/rpc/peer_methods.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

template <class Set>
Set InBoth(const Set& a, const Set& b) {
  Set both;
  std::ranges::set_intersection(a, b, std::inserter(both, both.end()));
  return both;
}

// Returns the offset of the producer's last record or marker; -1 if the log does not know it.
Offset LastOffsetOf(const Replica& replica, ProducerId id) {
  const auto& producers = replica.log().producers().producers();
  const auto found = producers.find(id);
  return found == producers.end() ? Offset(-1) : found->second.last_offset();
}

}  // namespace

void OrphanTransactionAborter::Start() {
  peers_.executor().PostAfter(kCheckInterval, [this] {
    Check();
    Start();
  });
}

std::map<ProducerId, OrphanTransactionAborter::Places> OrphanTransactionAborter::FindOpen() const {
  std::map<ProducerId, Places> open;
  replicas_.partitions().ForEachReplica([&open](const Replica& replica) {
    if (replica.leader() == nullptr || replica.metadata().is_linked()) return;
    for (const auto& [producer, transaction] : replica.log().transactions().contents().open) {
      open[producer].partitions.emplace(replica.id(), transaction.first_offset);
    }
  });
  for (const group::GroupImage* image : groups_.Images()) {
    for (const auto& [name, group] : image->groups()) {
      for (const auto& [key, pending] : group.pending)
        open[key.second].groups.emplace(name, pending.transaction_number);
    }
  }
  return open;
}

void OrphanTransactionAborter::Check() {
  const std::map<ProducerId, Places> before = std::exchange(at_last_check_, FindOpen());
  for (const auto& [producer, places] : at_last_check_) {
    const auto earlier = before.find(producer);
    if (earlier == before.end()) continue;
    const Places lasting{InBoth(places.partitions, earlier->second.partitions),
                         InBoth(places.groups, earlier->second.groups)};
    if (!lasting.partitions.empty() || !lasting.groups.empty()) Ask(producer, lasting);
  }
}

void OrphanTransactionAborter::Ask(ProducerId producer, const Places& places) {
  if (!waiting_.insert(producer).second) return;
  std::map<PartitionId, Offset> last_offsets;
  for (const auto& [id, first_offset] : places.partitions)
    last_offsets[id] = LastOffsetOf(*replicas_.Find(id), producer);
  const auto call = [this, producer, places, last_offsets](const PeerCallLimiter::Finish& finish) {
    waiting_.erase(producer);
    v1::FindTransactionRequest request;
    request.set_producer_id(producer.value());
    peers_.Call(peers_.CoordinatorOf(producer), peer_methods::kFindTransaction, std::move(request),
                [this, producer, places, last_offsets, finish](const auto& answer) {
                  finish(Duration());
                  EndOrphans(producer, places, last_offsets, answer);
                });
  };
  // A partition does not know the user of a producer.
  calls_.Add({.user = "", .endpoint = peers_.CoordinatorOf(producer).value_or("")}, /*weight=*/1,
             call);
}

void OrphanTransactionAborter::EndOrphans(
    ProducerId producer, Places places, std::map<PartitionId, Offset> last_offsets,
    const absl::StatusOr<v1::TransactionDescription>& answer) {
  // After any other error, the next check asks again.
  if (!answer.ok() && ErrorCodeOf(answer.status()) != v1::TRANSACTIONAL_ID_NOT_FOUND) return;
  const v1::TransactionDescription unfinished = answer.value_or(v1::TransactionDescription());
  for (const v1::TransactionPartition& each : unfinished.partitions()) {
    last_offsets.erase({TopicId::FromBytes(each.topic_id()).value_or(TopicId()),
                        PartitionIndex(each.partition())});
  }
  for (const std::string& group : unfinished.groups())
    places.groups.erase({group, unfinished.number()});
  for (const auto& [id, last_offset] : last_offsets) EndInPartition(producer, id, last_offset);
  for (const auto& [group, number] : places.groups)
    groups_.AbortTransaction(group, producer, number);
}

void OrphanTransactionAborter::EndInPartition(ProducerId producer, const PartitionId& id,
                                              Offset last_offset) {
  const ReplicaHandle replica = replicas_.FindForUpdate(id);
  if (!replica || replica->leader() == nullptr) return;
  const auto* open = replica->log().transactions().FindOpen(producer);
  if (open == nullptr) return;
  // The marker repeats the last known number, so that it affects no later transaction.
  TransactionMarker marker{producer, open->epoch};
  marker.is_commit = HasKeptCommit(replicas_.image().links().LastRewoundCopyOf(id).rewind(),
                                   producer, last_offset);
  // Records after the end of the tier may belong to a later transaction.
  if (const Offset uploaded = replica->metadata().tier.end();
      !marker.is_commit && open->first_offset < uploaded && last_offset < uploaded) {
    const std::optional<bool> has_committed = has_committed_(id, producer);
    if (!has_committed) return;
    marker.is_commit = *has_committed;
  }
  const auto& producers = replica->log().producers().producers();
  if (const auto known = producers.find(producer); known != producers.end() && known->second.marker)
    marker.number = known->second.marker->number;
  const auto is_orphan = [this, producer, last_offset,
                          is_commit = marker.is_commit](const Replica& leader) {
    if (leader.log().transactions().FindOpen(producer) == nullptr ||
        LastOffsetOf(leader, producer) != last_offset)
      return false;
    if (is_commit) {
      LOG(WARNING) << leader.name() << ": writes the commit marker of producer " << producer
                   << " again, because a restore or the rewind of a link has removed it";
      return true;
    }
    ++found_;
    LOG(ERROR) << leader.name() << ": aborts the transaction of producer " << producer
               << ", because its coordinator has finished it, but the log has no marker. The "
                  "partition has lost committed records, "
               << "for example in an unclean election. The transaction may have committed in other "
                  "partitions";
    return true;
  };
  AppendMarker(*replica, marker, LeaderEpoch(-1), peers_.executor().clock().WallNow(), is_orphan,
               [](const absl::Status& status) {
                 LOG_IF(WARNING, !status.ok())
                     << "cannot end a transaction; the broker tries again: " << Describe(status);
               });
}

}  // namespace conclave::broker
