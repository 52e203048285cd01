#include "controller/balance/move_selection.h"

#include <algorithm>
#include <map>

namespace conclave::controller {

namespace {

// A broker has room for 4 large copies or 64 small ones in each direction.
constexpr int kSlotsOfBroker = 64;
constexpr int kSlotsOfLargeCopy = 16;
constexpr uint64_t kLargeCopyBytes = 16 << 20;
// Each start interrupts the requests of a partition for a moment.
constexpr size_t kMaxStartsAtOnce = 200;

bool IsUrgent(v1::MoveReason reason) { return reason < v1::MOVE_REASON_LEADERS; }

class CopySlots {
 public:
  bool HasRoom(BrokerId leader, const std::vector<PartitionReplica>& copies) {
    return std::ranges::all_of(copies, [&](const PartitionReplica& copy) {
      return sending_[leader] < kSlotsOfBroker && receiving_[copy.broker] < kSlotsOfBroker;
    });
  }

  void Take(BrokerId leader, const std::vector<PartitionReplica>& copies, uint64_t bytes) {
    const int slots = bytes >= kLargeCopyBytes ? kSlotsOfLargeCopy : 1;
    for (const PartitionReplica& copy : copies) {
      sending_[leader] += slots;
      receiving_[copy.broker] += slots;
    }
  }

 private:
  std::map<BrokerId, int> sending_;
  std::map<BrokerId, int> receiving_;
};

}  // namespace

std::vector<PlannedMove> SelectMoves(const BalancePlan& plan, const MetadataContents& metadata,
                                     const LoadTracker& loads) {
  if (plan.moves.empty()) return {};
  CopySlots all;
  CopySlots urgent;
  const auto take = [&](v1::MoveReason reason, BrokerId leader,
                        const std::vector<PartitionReplica>& copies, uint64_t bytes) {
    all.Take(leader, copies, bytes);
    if (IsUrgent(reason)) urgent.Take(leader, copies, bytes);
  };
  for (const auto& [id, topic] : *metadata.topics) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const Partition& partition = topic->partitions[i];
      if (!partition.move || partition.move->reason == v1::MOVE_REASON_OPERATOR ||
          partition.leader == kNoBroker)
        continue;
      take(partition.move->reason, partition.leader, partition.Copies(),
           loads.LoadOf({id, PartitionIndex(static_cast<int32_t>(i))}).bytes_to_copy);
    }
  }
  std::vector<PlannedMove> selected;
  for (const PlannedMove& move : plan.moves) {
    if (selected.size() == kMaxStartsAtOnce) break;
    if (metadata.balance->is_paused && move.reason != v1::MOVE_REASON_DECOMMISSION) continue;
    const BrokerId leader = metadata.topics->at(move.id.topic)
                                ->partitions[static_cast<size_t>(move.id.index.value())]
                                .leader;
    if (!(IsUrgent(move.reason) ? urgent : all).HasRoom(leader, move.copies)) continue;
    take(move.reason, leader, move.copies, move.bytes);
    selected.push_back(move);
  }
  return selected;
}

}  // namespace conclave::controller
