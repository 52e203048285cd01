#ifndef CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_H_
#define CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/consumer.h"
#include "client/group/coordinator_caller.h"
#include "client/group/membership.h"
#include "client/group/poll_pacer.h"
#include "client/group/uncommitted_records.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/backoff.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {

// An event that a member of a group reports to the program, such as a changed assignment.
struct GroupEvent {
  enum class Kind {
    // The member owns these partitions from now on. `reason` is the reason of the rebalance.
    kAssigned,
    // The member no longer owns these partitions. `status` contains an error if Poll() has returned
    // records of them that are not committed.
    kRevoked,
    // The member is no longer in the group, for the reason in `status`. It joins again, unless the
    // coordinator refuses it. It no longer owns these partitions, and cannot commit their offsets,
    // because other members may own them already.
    kLost,
    // An automatic commit failed, or the member could not start to read partitions; it retries.
    // Also reported if a topic was deleted: its partitions are not read, and the coordinator takes
    // them back.
    kTrouble,
  };
  Kind kind;
  std::vector<TopicPartition> partitions;
  std::string reason;
  absl::Status status;
};

struct GroupConsumerOptions {
  // The options of the partitions' consumer. The reset policy applies to partitions for which the
  // group has no committed offset.
  ConsumerOptions consumer;
  std::string group;
  // A name that 'conclave group describe' shows.
  std::string client_id;
  // The instance id for static membership (KIP-345). A member that returns with the same instance
  // id within its session timeout gets the same partitions without a rebalance. Empty for a dynamic
  // member.
  std::string instance_id;
  // The assignment strategy that this member requests: uniform, range or sticky; uniform if it is
  // empty. The coordinator uses the strategy that most members request.
  std::string assignor;
  // The coordinator removes a member that sends no heartbeat for this time. It removes a dynamic
  // member earlier if the member's stream breaks and the member does not reconnect within 200 ms.
  Duration session_timeout = Duration::Seconds(10);
  // The coordinator removes a member that does not revoke a partition within this time. By default
  // it is twice `max_poll_interval`, at most an hour, so that a rebalance waits for the work on the
  // last Poll().
  std::optional<Duration> rebalance_timeout;
  // The member leaves the group if the user does not call Poll() for this time
  // (max.poll.interval.ms). Duration::Infinite() means never.
  Duration max_poll_interval = Duration::Seconds(300);
  // If true, the member commits the offsets of consumed records every `auto_commit_interval`,
  // before it revokes partitions, and in Close(). If false, only Commit() commits them.
  //
  // In both cases the member commits the position that the reset policy has chosen. Otherwise the
  // policy could choose a later position for the partition's next owner, which would skip records.
  bool auto_commit = true;
  Duration auto_commit_interval = Duration::Seconds(5);
  // If true, the member commits nothing itself, and `auto_commit` has no effect. Its offsets go
  // into the transactions of a TransactionalProducer; see OffsetsForTransaction().
  bool transactional = false;
  // How long the member retries a commit.
  Duration commit_timeout = Duration::Seconds(30);
  // Receives all events. Called on the executor. It may call every method except the destructor.
  std::function<void(const GroupEvent&)> on_event;
};

// Returns INVALID_CONFIG for the first option that cannot work. Poll() then returns this error.
absl::Status CheckOptions(const GroupConsumerOptions& options);

// A member of a consumer group. Reads the partitions that the group's coordinator assigns to it
// (KIP-848).
//
// A partition is read from the group's committed offset. If there is none, the reset policy
// decides; it is never used because the coordinator or a leader is unreachable.
//
// Records that one Poll() returned count as consumed at the next Poll() or Commit(). Only offsets
// of consumed records are committed. If the process crashes, the group reads the other records
// again, so it skips no record.
//
// If the coordinator takes a partition back, the member stops fetching it immediately. The member
// revokes it when all returned records count as consumed, or after half of the rebalance timeout.
//
// If the work for one Poll() has taken longer than `max_poll_interval`, later calls return only as
// many records as fit into that time. If a single record took that long, the member extends the
// interval. A slow program therefore makes progress.
//
// Call all methods on the executor. Callbacks run on it, too. Destroy the consumer either on the
// executor, but not from one of its callbacks, or after the executor has stopped. The transport and
// the executor must outlive it. Call Close() first, so that the member commits its offsets and
// leaves the group.
//
//   GroupConsumer consumer(options, transport, executor, random);
//   consumer.Subscribe({"t"});
//   consumer.Poll(500, clock.Now() + Duration::Seconds(1), [](Consumer::PollResult result) {
//     for (const PartitionRecords& part : *result) Use(part);  // And Poll again.
//   });
class GroupConsumer : private Membership::Owner {
 public:
  GroupConsumer(GroupConsumerOptions options, Transport& transport, Executor& executor,
                const Random& random);
  ~GroupConsumer() override;

  // Joins the group, or changes the topics that this member reads.
  void Subscribe(std::vector<std::string> topics);

  // Like Consumer::Poll(), for the partitions that the member owns. Also fails if the coordinator
  // refuses the member (for example with GROUP_MAX_SIZE_REACHED or UNRELEASED_INSTANCE_ID), until
  // Subscribe() is called again. A deleted topic is not an error but an event, because the group
  // continues without it. After a refused login or a missing permission, no Subscribe() is needed:
  // a Poll() that comes at least a second after the error tries to join again.
  void Poll(size_t max_records, MonotonicTime deadline,
            absl::AnyInvocable<void(Consumer::PollResult)> done);

  // Commits the offsets of all records that Poll() has returned. Retries after retriable errors for
  // up to `commit_timeout`. Succeeds only if all of them are committed.
  //
  // UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH and STALE_MEMBER_EPOCH mean that the member lost
  // partitions before the commit: their new owners will read the uncommitted records again. The
  // offsets of the other partitions are committed. Commit() returns this error until the next
  // Poll(). After Close() it fails with INVALID_REQUEST.
  using Done = absl::AnyInvocable<void(absl::Status)>;
  void Commit(Done done);

  // Returns the offsets of all records that Poll() has returned, for
  // TransactionalProducer::Commit(). Returns an error if the member has lost a partition whose
  // records are not committed. The transaction must fail then. Needs the option `transactional`.
  absl::StatusOr<v1::CommitOffsetsRequest> OffsetsForTransaction();
  // Call this after the transaction with these offsets has committed.
  void TransactionCommitted(const v1::CommitOffsetsRequest& offsets);
  // Returns to the committed offsets of the group, and reports the partitions as assigned again.
  // Call this after every transaction that has not committed for certain.
  void Rewind();

  // Commits the consumed records if `auto_commit` is set, and leaves the group. Call Commit()
  // before to include the records of the last Poll(). A static member keeps its partitions until
  // its session times out. `done` gets the first error. Even after an error the consumer is closed
  // and can only be destroyed.
  void Close(Done done);
  // Like Close() without `auto_commit`, for a program that could not process records after all.
  void CloseWithoutCommit(Done done);

  // The partitions that Poll() reads.
  std::vector<TopicPartition> Owned() const;
  // These methods work like those of Consumer.
  std::optional<Offset> Position(const TopicPartition& partition) const;
  std::optional<Offset> HighWatermark(const TopicPartition& partition) const;
  void ListOffsets(OffsetQuery query, MonotonicTime deadline, OffsetLookup::Done done);
  void Partitions(const std::string& topic, MonotonicTime deadline, Consumer::PartitionsDone done);

  // Returns all committed offsets of the group. Fails with an error that is not retriable, or with
  // the last error before the deadline.
  using Offsets = std::map<TopicPartition, Offset>;
  void Committed(MonotonicTime deadline, absl::AnyInvocable<void(absl::StatusOr<Offsets>)> done);

  // The id and the epoch of the current membership. The epoch is 0 until the coordinator has
  // accepted the member.
  const std::string& member_id() const { return membership_.member_id(); }
  int32_t member_epoch() const { return membership_.member_epoch(); }
  // Returns the committed offset of a partition, as far as this member knows it; nullopt if there
  // is none or the member does not own the partition.
  std::optional<Offset> LastCommitted(const TopicPartition& partition) const;

 private:
  enum class State { kIdle, kMember, kLeft, kClosing, kClosed };
  struct Held {
    TopicId id;
    std::optional<Offset> committed;
    // The leader epoch that was committed with the offset (see StartAt::epoch).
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
  // A partition whose committed offset the member has requested, before it starts to read the
  // partition.
  struct StartingPartition {
    TopicId id;
    uint64_t token = 0;
  };
  struct CommitWaiter {
    MonotonicTime deadline;
    // True if the offsets of consumed records must be committed. False if only positions that the
    // reset policy chose must be committed.
    bool consumed;
    Done done;
  };
  using Sent = std::map<TopicPartition, Offset>;

  // Membership::Owner
  void OnAssigned(GroupPartitions partitions, const std::string& reason) override;
  void OnLost(const absl::Status& why) override;
  void OnRefused(const absl::Status& why) override;

  // group_consumer.cc
  ConsumerOptions OptionsOfConsumer();
  void PollConsumer(size_t max_records, MonotonicTime deadline);
  void Polled(size_t max_records, MonotonicTime deadline, Consumer::PollResult result);
  // Returns `refusal_`, for a Poll() that fails with it.
  absl::Status ReportRefusal();
  void CountAsConsumed();
  void StartClosing(bool commits_consumed, Done done);
  // Call this before the member forgets a partition. Returns true if it has uncommitted records.
  bool NoteUncommitted(const TopicPartition& name, const Held& held, const absl::Status& why);
  void Drop(const absl::Status& why);
  void ArmIdleTimer();
  void CommitAndLeave();
  void LeaveForIdleness();
  void EndPoll(const absl::Status& why);
  void Report(GroupEvent event);

  // group_rebalance.cc
  void Reconcile();
  void RevokePartitions();
  void FinishRevocation(const std::vector<TopicPartition>& partitions,
                        const absl::Status& committed);
  void StartPartitions();
  void HandleCommittedOffsets(uint64_t token, absl::StatusOr<v1::FetchOffsetsResponse> response);
  void RetryStarting(uint64_t token, const absl::Status& why);
  void AssignConsumer();
  GroupPartitions OwnedPartitionsNow() const;

  // group_commits.cc
  void CommitBy(MonotonicTime deadline, Done done);
  void CommitChosenPositions();
  std::optional<Offset> ToCommit(const Held& held, bool consumed) const;
  void SendCommits();
  // Returns a request without offsets, and adds the offset of one partition.
  v1::CommitOffsetsRequest NewCommit() const;
  void AddOffset(const TopicPartition& name, Offset position,
                 v1::CommitOffsetsRequest& request) const;
  void HandleCommitResponse(uint64_t generation, const Sent& sent,
                            std::vector<CommitWaiter> waiters,
                            const absl::StatusOr<v1::CommitOffsetsResponse>& response);
  absl::Status ApplyCommitResults(const v1::CommitOffsetsResponse& response, bool same_membership,
                                  const Sent& sent);
  void ArmAutoCommit();

  const GroupConsumerOptions options_;
  const absl::Status options_error_;
  const Duration rebalance_timeout_;
  Executor& executor_;
  Random random_;
  Consumer consumer_;
  CoordinatorCaller caller_;
  Membership membership_;
  PollPacer pacer_;

  State state_ = State::kIdle;
  std::vector<std::string> topics_;
  // Increases when the member loses all partitions. Callbacks of an older generation are ignored.
  uint64_t membership_generation_ = 0;
  GroupPartitions target_;
  std::string target_reason_;
  std::map<TopicPartition, Held> held_;
  std::map<TopicPartition, StartingPartition> starting_;
  // The positions that the reset policy chose before Rewind(). It must not choose later ones.
  std::map<TopicPartition, Held> rewound_;
  uint64_t last_token_ = 0;
  Backoff start_pause_{Duration::Milliseconds(50), Duration::Seconds(1)};
  bool revoking_ = false;
  std::optional<MonotonicTime> revoke_by_;
  TimerId revoke_timer_;

  absl::AnyInvocable<void(Consumer::PollResult)> poll_;
  TimerId idle_timer_;
  // The number of calls of Poll() so far.
  uint64_t polls_ = 0;
  // True while the member leaves the group because Poll() was not called. `rejoin_` is true if it
  // must join again afterwards.
  bool leaving_ = false;
  bool rejoin_ = false;
  absl::Status refusal_;
  // The time at which the member tries to join again, after Poll() has returned a denial.
  MonotonicTime rejoin_at_ = MonotonicTime::Never();
  UncommittedRecords uncommitted_;

  std::vector<CommitWaiter> commit_waiters_;
  bool committing_ = false;
  TimerId auto_commit_timer_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_H_
