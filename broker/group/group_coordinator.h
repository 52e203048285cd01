#ifndef CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
#define CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_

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
#include "absl/status/statusor.h"
#include "broker/coordinator/coordinator_runtime.h"
#include "broker/group/actions.h"
#include "broker/group/classic_membership.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/record_writer.h"
#include "broker/group/runtime_types.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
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
class GroupCoordinator final : public coordinator::CoordinatorRuntime<RuntimeTypes>,
                               public GroupRuntime {
 public:
  GroupCoordinator(CoordinatorConfig config, Random random);

  // Connects the members of classic groups. Call this before Load() if the log may contain such
  // groups. `classic` must exist as long as this object is used.
  void SetClassicMembership(ClassicMembership& classic) { classic_ = &classic; }

  // See CoordinatorRuntime::Load(). Pass in all topics before.
  void Load(GroupImage groups, Offset epoch_start, Now now);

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
  void EndTransaction(RequestId request, const v1::EndGroupTransactionRequest& end, Now now);

  // Reports the result of a VerifyTransaction action.
  void TransactionVerified(RequestId request,
                           const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now);

  // --- GroupRuntime ---

  const CoordinatorConfig& config() const override { return config_; }
  const TopicView& topics() const override { return topics_; }
  const GroupImage& speculative() const override { return CoordinatorRuntime::speculative(); }
  std::string DrawMemberId() override;
  bool AcceptRequest(RequestId request, Now now) override {
    return CoordinatorRuntime::AcceptRequest(request, now);
  }
  void Hold(RequestId request) override { CoordinatorRuntime::Hold(request); }
  void Answer(Reply reply) override { CoordinatorRuntime::Answer(std::move(reply)); }
  RecordWriter NewWriter(Now now) override { return RecordWriter(mutable_speculative(), now.wall); }
  std::optional<AppendTicket> Write(RecordWriter& writer, std::vector<Reply> replies,
                                    Now now) override;
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now) override;
  void ScheduleTick(MonotonicTime at) override { CoordinatorRuntime::ScheduleTick(at); }
  void Log(std::string line) override { AddAction(LogLine{std::move(line)}); }

 private:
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

  // A commit in a transaction that waits for the transaction coordinator.
  struct Unverified {
    v1::CommitOffsetsRequest commit;
    // The numbers of the producer's transactions that have ended meanwhile.
    std::set<int32_t> ended;
  };

  // --- CoordinatorRuntime ---
  void OnActivated(Now now) override;
  void Execute(Deferred deferred, Now now) override;
  void Fail(Deferred deferred, const absl::Status& why, Now now) override;
  void OnCommitted(AppendTicket ticket, Now now) override;
  void OnUndone(AppendTicket ticket, std::vector<Deferred> undone, const absl::Status& why,
                Now now) override;
  void OnRead(const Read& read) override { Answer(ReplyTo(read)); }
  void OnTick(Now now) override;
  void OnResigned(const absl::Status& why) override;

  // --- group_coordinator.cc ---
  void UpdateAllGroups(Now now);
  void ForgetDeletedTopics();
  void UpdateGroup(const std::string& group, Now now);
  void ExpireGroups(Now now);
  // Removes a group and returns the number of its committed offsets.
  size_t RemoveGroup(const std::string& group, std::vector<Deferred> then, Now now);
  void SyncSessions(Now now, const absl::Status& why);
  // Appends the records of `writer`, and executes `then` when they have been committed.
  std::optional<AppendTicket> Finish(RecordWriter& writer, std::vector<Deferred> then, Now now);
  size_t ClassicMemberCount(const std::string& group) const;
  // Returns the number of present members, whatever the type of the group is.
  size_t MemberCount(const std::string& group) const;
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
  // Without a transaction number, the offsets are committed at once.
  void StoreOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                    std::optional<int32_t> transaction_number, Now now);
  // Keeps the offsets of a group without members for longer.
  void RenewEmptyGroup(RecordWriter& writer, const std::string& name) const;
  void MarkUnstable(const v1::FetchOffsetsRequest& fetch, v1::FetchOffsetsResponse& response) const;
  absl::Status AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now);
  absl::Status CheckReader(const v1::FetchOffsetsRequest& fetch) const;
  absl::Status CheckOffset(const v1::CommitOffsetsRequest& commit, const v1::OffsetCommit& offset,
                           PartitionId& partition, std::string& topic) const;
  absl::StatusOr<PartitionId> Locate(const std::string& topic, const std::string& topic_id,
                                     int32_t partition) const;
  Reply ReplyTo(const Read& read) const;
  v1::FetchOffsetsResponse OffsetsOf(const v1::FetchOffsetsRequest& fetch) const;
  v1::GroupDescription DescriptionOf(const std::string& group) const;
  void DescribeMember(const Member& member, v1::MemberDescription& out) const;
  v1::CommittedOffset OffsetToProto(const PartitionId& partition, const StoredOffset* offset) const;

  const CoordinatorConfig config_;
  Random random_;
  ClassicMembership* classic_ = nullptr;
  TopicView topics_;
  // The deleted topics whose offsets may still have to be removed.
  std::set<TopicId> deleted_topics_;

  std::map<MemberName, Session> sessions_;
  std::map<StreamId, MemberName> streams_;
  // The streams of removed members. They get a last message when the removal has been committed.
  std::set<StreamId> ending_;
  // The reasons for the latest removals, for members that come back.
  std::map<MemberName, std::string> removals_;
  std::deque<MemberName> removals_in_order_;

  std::map<RequestId, Unverified> unverified_;

  MonotonicTime next_expiry_check_ = MonotonicTime::Never();
  // When to update all groups again after an append has failed.
  MonotonicTime next_group_update_ = MonotonicTime::Never();
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
