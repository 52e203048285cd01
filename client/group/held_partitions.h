#ifndef CONCLAVE_CLIENT_GROUP_HELD_PARTITIONS_H_
#define CONCLAVE_CLIENT_GROUP_HELD_PARTITIONS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/consumer/consumer.h"
#include "client/consumer/consumer_options.h"
#include "client/group/membership.h"
#include "client/group/uncommitted_records.h"
#include "common/base/types/ids.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {

// Keeps the partitions that a group member owns, and how far each one was returned, consumed and
// committed. It decides which offsets the member may commit, and assigns the partitions to the
// Consumer. It sends no requests.
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class HeldPartitions {
 public:
  using Offsets = std::map<TopicPartition, Offset>;

  explicit HeldPartitions(Consumer& consumer) : consumer_(consumer) {}

  // --- Ownership ---

  // Adds a partition with the group's committed offset. Call AssignConsumer() afterwards.
  void Add(const TopicPartition& name, TopicId id, const v1::CommittedOffset& answer);
  void AssignConsumer();
  // Pauses or resumes all partitions, also those that are added later.
  void SetPaused(bool is_paused);
  // Stops reading the partitions that are not in `target`. Returns true if it has stopped any
  // partition.
  bool RevokeAllBut(const GroupPartitions& target);
  // Forgets a partition. Returns true if it has uncommitted records; `why` explains to the
  // application why it can no longer commit them.
  bool Remove(const TopicPartition& name, const absl::Status& why);
  // Forgets all partitions, returns them, and starts a new generation.
  std::vector<TopicPartition> LoseAll(const absl::Status& why);
  // Drops all partitions, so that they restart at their committed offsets. Remembers only the
  // uncommitted start positions that auto.offset.reset chose.
  void Rewind();

  // Increases when the member loses all partitions. Callbacks of an older generation are ignored.
  uint64_t generation() const { return generation_; }
  bool contains(const TopicPartition& name) const { return held_.contains(name); }
  // Returns all owned partitions, including those that are being revoked.
  GroupPartitions All() const;
  std::vector<TopicPartition> Active() const { return Names(/*revoked=*/false); }
  std::vector<TopicPartition> Revoked() const { return Names(/*revoked=*/true); }

  // --- Progress ---

  // Applies an event of the Consumer. Returns true if the reset policy has chosen a position, which
  // the member must commit.
  bool HandleEvent(const ConsumerEvent& event);
  // Remembers the records that Poll() returns. They count as outstanding (still in use by the
  // application) until CountAsConsumed().
  void NoteReturned(const PartitionRecords& part);
  void CountAsConsumed();
  void ForgetConsumed();
  bool HasOutstandingRevoked() const;
  bool HasChosenPositions() const;

  // --- Commits ---

  // Adds the uncommitted offsets to `request` and returns them. If `consumed` is false, it adds
  // only positions that the reset policy chose.
  Offsets AddToCommit(bool consumed, v1::CommitOffsetsRequest& request) const;
  // Adds the positions that the reset policy chose as start offsets (see group.proto), and returns
  // them.
  Offsets AddStartOffsets(v1::CommitOffsetsRequest& request) const;
  // Notes the success of a commit that was sent in `generation`.
  void NoteCommitted(const TopicPartition& name, Offset offset, uint64_t generation);
  // Adds the offsets of all records that Poll() has returned to a transaction's offset commit.
  void AddToTransaction(v1::CommitOffsetsRequest& request) const;
  void TransactionCommitted(const v1::CommitOffsetsRequest& offsets);
  std::optional<Offset> LastCommitted(const TopicPartition& partition) const;
  UncommittedRecords& uncommitted() { return uncommitted_; }

 private:
  struct Held {
    TopicId id;
    std::optional<Offset> committed;
    // The last known leader epoch of the position (see StartAt::epoch).
    LeaderEpoch epoch{-1};
    // The offset that the member may commit: after the last consumed record, or the start position
    // if no record was consumed yet.
    std::optional<Offset> consumed;
    // The position that the reset policy chose; nullopt after it or a later position was committed.
    std::optional<Offset> chosen;
    // The offset after the last record that Poll() returned; nullopt if there was none since the
    // position was reset or moved back.
    std::optional<Offset> returned;
    // True if Poll() returned records of the partition that do not count as consumed yet.
    bool outstanding = false;
    // True if the member must revoke the partition. Its last position is in `last`.
    bool revoked = false;
    std::optional<Offset> last;
  };

  std::vector<TopicPartition> Names(bool revoked) const;
  void AddOffset(const TopicPartition& name, Offset position,
                 v1::CommitOffsetsRequest& request) const;

  Consumer& consumer_;
  uint64_t generation_ = 0;
  bool is_paused_ = false;
  std::map<TopicPartition, Held> held_;
  // The positions that the reset policy chose before Rewind(). The member returns to them, because
  // a new choice could skip records.
  std::map<TopicPartition, Held> rewound_;
  UncommittedRecords uncommitted_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_HELD_PARTITIONS_H_
