#ifndef CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
#define CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/actions.h"
#include "broker/group/classic_membership.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/record_writer.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"
#include "common/metadata/deleted_topics.h"
#include "common/random/random.h"
#include "common/types/ids.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Coordinates the groups of one partition of __consumer_offsets (KIP-848). It exists at the leader
// of that partition, during one leader epoch. It has no I/O: the driver passes in events, takes the
// resulting actions with TakeActions(), and executes them. Not thread-safe. README.md explains how
// to write a driver.
//
// Each operation creates records and applies them to a speculative image, which the next operation
// builds on. Successful responses and assignments are sent only after the records have been
// committed, and they contain only committed state. Errors may be sent earlier, and may depend on
// records that are not committed yet.
//
// This class keeps the offsets of all groups, and the members of groups of type `consumer`.
// ClassicCoordinator and HeartbeatAdapter add Kafka's two protocols to it.
class GroupCoordinator final : public GroupRuntime {
 public:
  GroupCoordinator(CoordinatorConfig config, Random random);

  // Connects the members of classic groups. Call this before Load() if the log may contain such
  // groups. `classic` must exist as long as this object is used.
  void SetClassicMembership(ClassicMembership& classic) { classic_ = &classic; }

  // --- Loading: pass in all topics, then call Load(), then HighWatermark() ---

  // Passes in the state after all records below `epoch_start`. The leader epoch begins at that
  // offset. The coordinator starts to serve when the high watermark has reached it.
  void Load(GroupImage groups, Offset epoch_start, Now now);
  // Reports that the log could not be replayed. All callers get the error `why` until Load().
  void LoadFailed(const absl::Status& why);

  // --- The log ---

  // Reports that the batch has been appended, and that the log end offset is now `end`.
  void Appended(AppendTicket ticket, Offset end);
  // Reports that the batch and all later ones are certainly not in the log. The coordinator undoes
  // their changes, and the callers get the error `why`.
  void AppendFailed(AppendTicket ticket, const absl::Status& why, Now now);
  // Reports that all records below this offset are committed.
  void HighWatermark(Offset high_watermark, Now now);
  // Reports that appended records may still be lost, because they are not committed
  // (NOT_ENOUGH_REPLICAS_AFTER_APPEND). The callers that wait for them get the error `why` now.
  void OutcomeUnknown(const absl::Status& why);

  void LeadershipConfirmed(ReadRound round);
  // `why` must be a retriable error.
  void LeadershipNotConfirmed(ReadRound round, const absl::Status& why);

  // --- Metadata ---

  struct TopicChange {
    std::string name;
    // The new state of the topic; nullopt if it has been deleted.
    std::optional<TopicInfo> topic;
  };
  // Before Load(), pass in all topics and the known ids of deleted topics. This metadata must
  // be at least as new as the record that made this broker the leader. After that, pass in only
  // changes.
  void TopicsChanged(const std::vector<TopicChange>& changes, const std::vector<TopicId>& deleted,
                     Now now);

  // --- Members ---

  void HandleMemberMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  // Reports that the stream is broken, or that the member has ended it.
  void StreamClosed(StreamId stream, Now now);

  // --- Calls: each one gets exactly one Reply ---

  void CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit, Now now);
  void FetchOffsets(RequestId request, const v1::FetchOffsetsRequest& fetch, Now now);
  void DescribeGroups(RequestId request, const v1::DescribeGroupsRequest& describe, Now now);
  void ListGroups(RequestId request, const v1::ListGroupsRequest& list);
  void DeleteGroup(RequestId request, const v1::DeleteGroupRequest& asked, Now now);
  void DeleteOffsets(RequestId request, const v1::DeleteOffsetsRequest& asked, Now now);

  // --- Time ---

  void Tick(Now now);
  // The time at which Tick() has something to do.
  MonotonicTime NextDeadline() const { return next_deadline_; }

  // Reports that the partition has a new leader or a new leader epoch. Answers all waiting calls
  // and ends all streams. After that, this object answers every call with NOT_COORDINATOR. `hint`
  // contains the new leader, if it is known.
  void Resign(const v1::NodeHint& hint);

  // Returns the actions to execute, in order. Each one is returned once.
  std::vector<Action> TakeActions() { return std::exchange(actions_, {}); }

  bool IsServing() const { return state_ == State::kServing; }
  const GroupImage& committed() const { return committed_; }

  // --- GroupRuntime ---

  const CoordinatorConfig& config() const override { return config_; }
  const TopicView& topics() const override { return topics_; }
  const GroupImage& speculative() const override { return speculative_; }
  std::string DrawMemberId() override;
  bool AcceptRequest(RequestId request, Now now) override;
  void Hold(RequestId request) override;
  void Answer(Reply reply) override;
  RecordWriter NewWriter(Now now) override { return RecordWriter(speculative_, now.wall); }
  std::optional<AppendTicket> Write(RecordWriter& writer, std::vector<Reply> replies,
                                    Now now) override;
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now) override;
  void ScheduleTick(MonotonicTime at) override { next_deadline_ = std::min(next_deadline_, at); }
  void Log(std::string line) override { AddAction(LogLine{std::move(line)}); }

 private:
  enum class State { kLoading, kFailed, kServing, kResigned };
  using MemberName = std::pair<std::string, std::string>;  // The group id and the member id.

  // The lease of a member, and everything about it that is not stored in records.
  struct Session {
    std::optional<StreamId> stream;
    // True after the first assignment has been sent on this stream.
    bool welcomed = false;
    MonotonicTime ends_at;
    // The time at which the member is removed because its stream is broken. Set only for dynamic
    // members.
    MonotonicTime grace_ends_at = MonotonicTime::Never();
    // The time at which the member is removed because it has not revoked its partitions. Never() if
    // it has nothing to revoke.
    MonotonicTime rebalance_ends_at = MonotonicTime::Never();
    // The partitions that the member owned according to its last report on this stream; nullopt
    // before the first one.
    std::optional<PartitionSet> owned;
    // The epoch that was last sent to the member on this stream; 0 if none was sent.
    GroupEpoch sent_epoch;
    // The greatest epoch in the messages of a polling member. A message with a smaller one is late.
    GroupEpoch reported_epoch;
  };

  // Sends a member its current assignment. Like all deferred actions, it is executed when the
  // records on which it is based have been committed.
  struct MemberUpdate {
    MemberName member;
  };
  // Sends a member its first assignment after it has joined or reconnected on this stream. Before
  // that, the coordinator sends nothing on the stream, because changes that were committed earlier
  // may belong to an earlier incarnation of the member. If the append fails, the stream ends with
  // an error.
  struct MemberWelcome {
    MemberName member;
    StreamId stream;
  };
  // Ends the stream of a removed member, after a last message if there is one.
  struct MemberDismissal {
    StreamId stream;
    std::optional<v1::CoordinatorMessage> message;
    absl::Status status;
  };
  using Deferred = std::variant<Reply, MemberUpdate, MemberWelcome, MemberDismissal>;

  struct InFlight {
    AppendTicket ticket;
    std::optional<Offset> end;
    std::vector<GroupRecord> records;
    std::vector<Deferred> then;
  };

  struct Read {
    RequestId request;
    std::variant<v1::FetchOffsetsRequest, v1::DescribeGroupsRequest> what;
  };

  // --- group_coordinator.cc ---
  void Activate(Now now);
  void UpdateAllGroups(Now now);
  void UpdateGroup(const std::string& group, Now now);
  void ExpireGroups(Now now);
  // Removes a group and returns the number of its committed offsets.
  size_t RemoveGroup(const std::string& group, std::vector<Deferred> then, Now now);
  void SyncSessions(Now now, const absl::Status& why);
  // Appends the records of `writer`, and executes `then` when they have been committed.
  void Finish(RecordWriter& writer, std::vector<Deferred> then, Now now);
  void Execute(Deferred deferred);
  void Fail(Deferred deferred, const absl::Status& why, Now now);
  // Executes `deferred` when all records so far have been committed.
  void Defer(Deferred deferred);
  void AddAction(Action action) { actions_.push_back(std::move(action)); }
  size_t ClassicMemberCount(const std::string& group) const;
  // Returns the number of present members, whatever the type of the group is.
  size_t MemberCount(const std::string& group) const;
  absl::Status CheckServing() const;
  static absl::Status UnknownGroup(const std::string& name);

  // --- unread_offsets.cc ---
  void ExpireUnreadOffsets(const std::string& group, Now now);
  // Returns nullopt if the group has classic members whose topics are unknown.
  std::optional<std::set<TopicId>> TopicsInUse(const std::string& group) const;
  absl::StatusOr<PartitionSet> OffsetsToDelete(const v1::DeleteOffsetsRequest& asked,
                                               v1::DeleteOffsetsResponse& response) const;

  // --- group_members.cc ---
  void HandleFirstMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status Join(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status Resume(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status HandleNextMessage(StreamId stream, const MemberName& name,
                                 const v1::MemberMessage& message, Now now);
  void Leave(StreamId stream, const MemberName& name, bool will_be_back, Now now);
  // Applies a message of a member: its subscription and the partitions that it owns.
  absl::Status ApplyMessage(const MemberName& name, const v1::MemberMessage& message, Now now,
                            std::vector<Deferred> then);
  absl::StatusOr<MemberDescription> Describe(const v1::MemberMessage& message,
                                             const MemberDescription* before) const;
  absl::Status CheckEpoch(const MemberName& name, const v1::MemberMessage& message) const;
  absl::StatusOr<std::string> IdToReplace(const std::string& group, const std::string& instance,
                                          const std::string& member) const;
  PartitionSet OwnedOf(const v1::OwnedPartitions& owned) const;
  v1::OwnedPartitions ToProto(const PartitionSet& partitions) const;
  void AttachStream(StreamId stream, const MemberName& name, Now now);
  void EndSessions(Now now);
  absl::Status UnknownMember(const MemberName& name) const;
  void RememberRemoval(const MemberName& name, const std::string& reason);
  void SendAssignment(const MemberName& name);
  void WatchRevocations(const MemberName& name, Now now);

  // --- group_requests.cc ---
  void Refuse(RequestId request, const absl::Status& why);
  absl::Status AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now);
  absl::Status CheckReader(const v1::FetchOffsetsRequest& fetch) const;
  absl::Status CheckOffset(const v1::CommitOffsetsRequest& commit, const v1::OffsetCommit& offset,
                           PartitionId& partition, std::string& topic) const;
  absl::StatusOr<PartitionId> Locate(const std::string& topic, const std::string& topic_id,
                                     int32_t partition) const;
  void StartRead(RequestId request, Read read, Now now);
  void StartRound();
  Reply ReplyTo(const Read& read) const;
  v1::FetchOffsetsResponse OffsetsOf(const v1::FetchOffsetsRequest& fetch) const;
  v1::GroupDescription DescriptionOf(const std::string& group) const;
  void DescribeMember(const Member& member, v1::MemberDescription& out) const;
  v1::CommittedOffset OffsetToProto(const PartitionId& partition, const StoredOffset* offset) const;

  const CoordinatorConfig config_;
  Random random_;
  ClassicMembership* classic_ = nullptr;
  State state_ = State::kLoading;
  absl::Status load_failure_;
  v1::NodeHint hint_;
  std::optional<Offset> epoch_start_;
  Offset high_watermark_;

  GroupImage committed_;
  GroupImage speculative_;
  TopicView topics_;
  DeletedTopics deleted_topics_;

  AppendTicket last_ticket_;
  std::deque<InFlight> in_flight_;
  std::map<MemberName, Session> sessions_;
  std::map<StreamId, MemberName> streams_;
  // The streams of removed members. They get a last message when the removal has been committed.
  std::set<StreamId> ending_;
  // The reasons for the latest removals, for members that come back.
  std::map<MemberName, std::string> removals_;
  std::deque<MemberName> removals_in_order_;

  // Waiting calls, and the times at which they time out.
  std::map<RequestId, MonotonicTime> requests_;
  // Waiting calls that have no timeout; see Hold().
  std::set<RequestId> held_requests_;
  ReadRound last_round_;
  // The reads that wait for the running leadership check.
  std::vector<Read> round_reads_;
  // The reads that arrived after that check had started. They wait for the next one.
  std::vector<Read> next_reads_;
  bool round_under_way_ = false;

  MonotonicTime next_deadline_ = MonotonicTime::Never();
  MonotonicTime next_expiry_check_ = MonotonicTime::Never();
  // When to update all groups again after an append has failed.
  MonotonicTime next_group_update_ = MonotonicTime::Never();
  std::vector<Action> actions_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
