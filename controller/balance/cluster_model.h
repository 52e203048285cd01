#ifndef CONCLAVE_CONTROLLER_BALANCE_CLUSTER_MODEL_H_
#define CONCLAVE_CONTROLLER_BALANCE_CLUSTER_MODEL_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/data/config/balance_config.h"
#include "common/data/metadata/contents.h"
#include "controller/balance/broker_watch.h"
#include "controller/balance/load_tracker.h"

namespace conclave::controller {

// The cluster as it will be after all running moves and all moves that are planned so far. The
// goals of the balancer read and change it. Brokers, disks and partitions are named by their
// indexes.
//
// The metadata must outlive this object. Not thread-safe.
class ClusterModel {
 public:
  // The measures of load that the balancer evens out: stored bytes, and bytes per second.
  enum Measure { kBytes, kTraffic };
  using Load = std::array<double, 2>;

  // The model adds this to the size of each replica, so that empty replicas are balanced, too.
  static constexpr double kBaseBytes = 1 << 20;

  // The load and the partitions of one broker or one disk.
  struct Holder {
    Load load = {};
    std::vector<size_t> partitions;
  };

  struct Node : Holder {
    BrokerId id;
    size_t rack = 0;
    std::vector<size_t> disks;
    // True if the broker is active and not decommissioned.
    bool takes_part = false;
    // The number of partitions that have this broker as their preferred leader.
    int leaders = 0;
  };

  struct Disk : Holder {
    DirectoryId id;
    size_t node = 0;
    // True if the disk may get replicas, provided that it has room.
    bool accepts = false;
    // Why all replicas must move off this disk; nullopt if they may stay.
    std::optional<v1::MoveReason> must_leave;
    // True if the broker is fenced or the directory is offline.
    bool is_down = false;
    // The size of the disk in bytes. 0 means unknown, and the model then assumes unlimited space.
    double capacity = 0;
    // The broker pauses the copying of new replicas while the disk has fewer free bytes than this.
    double reserved = 0;
    // The index of the disk's file system in `spaces_`.
    size_t space = 0;
  };

  // A file system, which several disks of a broker may share.
  struct Space {
    // The bytes in use once all new replicas have been copied.
    double used = 0;
    // The part of `used` that belongs to removed or moved replicas, and will be freed.
    double leaving = 0;
  };

  struct Item {
    PartitionId id;
    const Partition* state = nullptr;
    // True if the topic is deleted. Only a repair or a decommission moves such a partition.
    bool is_deleted = false;
    // The disks of the replicas after the moves planned so far, the preferred leader first.
    std::vector<size_t> disks;
    // The disks of the partition's replicas before planning began.
    std::vector<size_t> initial;
    // The size of one replica.
    double bytes = 0;
    // The load that one replica adds to its broker.
    Load load = {};
    uint64_t bytes_to_copy = 0;
    bool has_size = false;
    // True if the plan may not change the partition any more, because it moves between two
    // directories of a broker, or because its move must be cancelled.
    bool is_fixed = false;
    // Why the plan changes this partition; the highest-priority reason if there are several.
    std::optional<v1::MoveReason> reason;
  };

  ClusterModel(const MetadataContents& metadata, const LoadTracker& loads, const Absences& absences,
               const BalanceConfig& config);

  const std::vector<Node>& nodes() const { return nodes_; }
  const std::vector<Disk>& disks() const { return disks_; }
  const std::vector<Item>& items() const { return items_; }
  size_t rack_count() const { return rack_count_; }
  const Space& SpaceOf(const Disk& disk) const { return spaces_[disk.space]; }
  // The partitions whose balancer move cannot finish, because a new replica cannot be copied.
  const std::vector<size_t>& stuck() const { return stuck_; }
  // The brokers whose load is not known, because they are temporarily down or have not answered.
  const std::vector<size_t>& missing() const { return missing_; }

  const Node& NodeAt(const Item& item, size_t position) const {
    return nodes_[disks_[item.disks[position]].node];
  }
  // Returns the position of the node's replica in `item.disks`; nullopt if it has none.
  std::optional<size_t> PositionOn(const Item& item, size_t node) const;
  // Counts the partition's replicas in `rack`. Skips the replica at `position`, and replicas on
  // disks that must be emptied.
  int OthersInRack(const Item& item, size_t position, size_t rack) const;
  // Returns true if moving the replica to `node` does not worsen the partition's spread over racks.
  bool KeepsRacks(const Item& item, size_t position, size_t node) const;
  // Returns true if the partition has a leader and no running move, and all replicas are in sync,
  // except perhaps the one at `position`.
  bool IsSettled(const Item& item, size_t position) const;
  // Returns true if the balancer may move the replica, for example to even out load. Repairs and
  // decommissions ignore this check.
  bool MayMove(const Item& item, size_t position) const {
    return !item.is_fixed && !item.is_deleted && !item.state->is_placed_by_hand &&
           IsSettled(item, position);
  }
  // Returns true if the replica on the node may move to another directory of that broker.
  bool MayChangeDirectory(const Item& item, size_t node) const {
    return !item.reason && !item.state->IsMoving() && CanHaveFuture(nodes_[node].id);
  }

  // Selects the disk usage limit for a move's destination. Load balancing leaves a margin below the
  // configured limit, so that log growth does not soon force another move. Replacing a lost replica
  // may fill the disk up to kRepairPercent.
  enum class Fill { kToLimit, kWithMargin, kForRepair };
  static constexpr int kRepairPercent = 95;
  bool HasRoom(const Disk& disk, double bytes, Fill fill) const;
  // Returns how many bytes must leave the disk to bring it down to the limit; negative if none.
  double ExcessOf(const Disk& disk) const;
  // Returns the least loaded disk of the node that has room, and has no replica of `item`.
  std::optional<size_t> BestDisk(size_t node, const Item& item, Fill fill) const;

  void MoveReplica(size_t item, size_t position, size_t disk, v1::MoveReason reason);
  // Makes the replica at `position` the preferred leader.
  void Prefer(size_t item, size_t position);

 private:
  void AddNode(const Broker& broker, size_t rack, const BalanceState& state,
               const LoadTracker& loads, const Absences& absences);
  void AddItem(const PartitionId& id, const Partition& partition, bool is_deleted,
               const LoadTracker::PartitionLoad& load);
  void FindStuckMoves(const Absences& absences, const LoadTracker& loads);
  Space& EditSpace(size_t disk) { return spaces_[disks_[disk].space]; }
  void Attach(size_t item, size_t position);
  void Detach(size_t item, size_t position);

  const double limit_;
  std::vector<Node> nodes_;
  std::vector<Disk> disks_;
  std::vector<Space> spaces_;
  std::vector<Item> items_;
  std::map<DirectoryId, size_t> disk_of_;
  size_t rack_count_ = 0;
  std::vector<size_t> stuck_;
  std::vector<size_t> missing_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_CLUSTER_MODEL_H_
