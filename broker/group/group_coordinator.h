#ifndef CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
#define CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/coordinator/coordinator_runtime.h"
#include "broker/group/classic_membership.h"
#include "broker/group/consumer_membership.h"
#include "broker/group/copied_offsets.h"
#include "broker/group/group_cleaner.h"
#include "broker/group/group_reader.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_sessions.h"
#include "broker/group/new_partitions.h"
#include "broker/group/offset_commits.h"
#include "broker/group/present_members.h"
#include "broker/group/restored_offsets.h"
#include "broker/group/runtime_types.h"
#include "broker/group/shares/progress_store.h"
#include "broker/group/shares/share_membership.h"
#include "broker/group/shares/share_offsets.h"
#include "broker/group/topic_view.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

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
// This class passes each event to the class that has its rules, and adapts the groups to changes of
// topics. ClassicCoordinator and HeartbeatAdapter add Kafka's two protocols to it.
class GroupCoordinator final : public coordinator::CoordinatorRuntime<RuntimeTypes>,
                               public GroupRuntime {
 public:
  GroupCoordinator(CoordinatorConfig config, Random random);

  // Connects the members of classic groups. Call this before Load() if the log may contain such
  // groups. `classic` must exist as long as this object is used.
  void SetClassicMembership(ClassicMembership& classic) { members_.set_classic(classic); }

  // See CoordinatorRuntime::Load(). Pass in all topics before.
  void Load(GroupImage groups, Offset epoch_start, Now now);

  // --- Metadata ---

  struct TopicChange {
    std::string name;
    // The new state of the topic; nullopt if it has been deleted.
    std::optional<TopicInfo> topic;
  };
  // Before Load(), pass in all topics and the known ids of purged topics. This metadata must
  // be at least as new as the record that made this broker the leader. After that, pass in only
  // changes. The coordinator drops the offsets of a topic only when it is purged.
  void TopicsChanged(const std::vector<TopicChange>& changes, const std::vector<TopicId>& purged,
                     Now now);
  // See TopicView::SetLinks().
  void SetLinks(const LinkState& links) { topics_.SetLinks(links); }
  // See TopicView::SetRestoredEnds(). Call this before Load().
  void SetRestoredEnds(TopicView::RestoredEndFinder find) {
    topics_.SetRestoredEnds(std::move(find));
  }
  // See TopicView::SetIsDeleted().
  void SetIsTopicDeleted(std::function<bool(TopicId)> is_deleted) {
    topics_.SetIsDeleted(std::move(is_deleted));
  }

  // `admit` decides whether a group has the memory for new partitions. The coordinator holds the
  // returned reservation until it has assigned the partitions. If `admit` fails, the coordinator
  // removes the group's members. Without this call, all groups are admitted.
  using AdmitPartitions =
      std::function<absl::StatusOr<std::shared_ptr<void>>(const std::string& group, NewPartitions)>;
  void SetAdmitPartitions(AdmitPartitions admit) { admit_partitions_ = std::move(admit); }

  // --- Members ---

  void HandleMemberMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  // Reports that the stream is broken, or that the member has ended it.
  void StreamClosed(StreamId stream, Now now) { sessions_.StreamClosed(stream, now); }
  // Frees the compiled patterns of members that have left.
  void ForgetUnusedPatterns();

  // --- Calls: each one gets exactly one Reply ---

  void CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit, Now now) {
    commits_.CommitOffsets(request, commit, now);
  }
  void CopyOffsets(RequestId request, const v1::CopyOffsetsRequest& copy, Now now) {
    StoreCopiedOffsets(*this, members_, request, copy, now);
  }
  void FetchOffsets(RequestId request, const v1::FetchOffsetsRequest& fetch, Now now);
  void DescribeGroups(RequestId request, const v1::DescribeGroupsRequest& describe, Now now);
  void ListGroups(RequestId request, const v1::ListGroupsRequest& list,
                  const GroupReader::Filter& is_listed = nullptr);
  void DeleteGroup(RequestId request, const v1::DeleteGroupRequest& asked, Now now) {
    cleaner_.DeleteGroup(request, asked, now);
  }
  void DeleteOffsets(RequestId request, const v1::DeleteOffsetsRequest& asked, Now now) {
    cleaner_.DeleteOffsets(request, asked, now);
  }
  void EndTransaction(RequestId request, const v1::EndGroupTransactionRequest& end, Now now) {
    commits_.EndTransaction(request, end, now);
  }

  void ShareHeartbeat(RequestId request, const v1::ShareHeartbeatRequest& asked, Now now) {
    share_members_.Heartbeat(request, asked, now);
  }
  void ClaimShareProgress(RequestId request, const v1::ClaimShareProgressRequest& asked, Now now) {
    progress_.Claim(request, asked, now);
  }
  void StoreShareProgress(RequestId request, const v1::StoreShareProgressRequest& asked, Now now) {
    progress_.Store(request, asked, now);
  }
  void ResetShareOffsets(RequestId request, const v1::ResetShareOffsetsRequest& asked, Now now) {
    share_offsets_.Reset(request, asked, now);
  }
  void DeleteShareOffsets(RequestId request, const v1::DeleteShareOffsetsRequest& asked, Now now) {
    share_offsets_.Delete(request, asked, now);
  }
  // Answers with DescribeStoredProgress(). The driver must add what only the leaders know.
  void DescribeShareOffsets(RequestId request, const v1::DescribeShareOffsetsRequest& asked,
                            Now now);

  // Reports the result of a VerifyTransaction action.
  void TransactionVerified(RequestId request,
                           const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now) {
    commits_.TransactionVerified(request, result, now);
  }

  // --- GroupRuntime ---

  const CoordinatorConfig& config() const override { return config_; }
  // Applies new settings. It ignores changes of `self` and of the limits for waiting requests.
  void SetConfig(const CoordinatorConfig& config) { config_ = config; }
  const TopicView& topics() const override { return topics_; }
  const GroupImage& committed() const override { return CoordinatorRuntime::committed(); }
  const GroupImage& speculative() const override { return CoordinatorRuntime::speculative(); }
  std::string DrawMemberId() override;
  MemberSessions& sessions() override { return sessions_; }
  bool AcceptRequest(RequestId request, Now now) override {
    return CoordinatorRuntime::AcceptRequest(request, now);
  }
  bool IsWaiting(RequestId request) const override {
    return CoordinatorRuntime::IsWaiting(request);
  }
  void Hold(RequestId request) override { CoordinatorRuntime::Hold(request); }
  void Answer(Reply reply) override { CoordinatorRuntime::Answer(std::move(reply)); }
  RecordWriter NewWriter(Now now) override { return RecordWriter(mutable_speculative(), now.wall); }
  std::optional<AppendTicket> Write(RecordWriter& writer, std::vector<Reply> replies,
                                    Now now) override;
  std::optional<AppendTicket> Finish(RecordWriter& writer, std::vector<Deferred> then,
                                     Now now) override;
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now) override {
    if (IsShareGroup(group)) return share_members_.RemoveMembers(group, reasons, now);
    consumers_.RemoveMembers(group, reasons, now);
  }
  void ScheduleTick(MonotonicTime at) override { CoordinatorRuntime::ScheduleTick(at); }
  void AddAction(Action action) override { CoordinatorRuntime::AddAction(std::move(action)); }

 private:
  using GroupRuntime::Refuse;

  // --- CoordinatorRuntime ---
  void OnActivated(Now now) override;
  void Execute(Deferred deferred, Now now) override;
  void Fail(Deferred deferred, const absl::Status& why, Now now) override;
  size_t BytesOf(const Deferred& deferred) const override;
  void OnCommitted(AppendTicket ticket, Now now) override;
  void OnUndone(AppendTicket ticket, std::vector<Deferred> undone, const absl::Status& why,
                Now now) override;
  void OnRead(const Read& read) override { Answer(reader_.ReplyTo(read)); }
  void OnTick(Now now) override;
  void OnResigned(const absl::Status& why) override { sessions_.EndAll(why); }

  // Call this before a group is adapted to the topics; see SetAdmitPartitions().
  std::shared_ptr<void> AdmitNewPartitions(const std::string& group, Now now);
  void UpdateAllGroups(Now now);
  void ForgetPurgedTopics();
  void UpdateGroup(const std::string& group, Now now);
  bool IsShareGroup(const std::string& group) const {
    return speculative().FindShareGroup(group) != nullptr;
  }

  CoordinatorConfig config_;
  Random random_;
  TopicView topics_;
  AdmitPartitions admit_partitions_;
  // The deleted topics whose offsets may still have to be removed.
  std::set<TopicId> purged_topics_;
  RestoredOffsets restored_offsets_;

  PresentMembers members_{*this};
  MemberSessions sessions_{*this};
  ConsumerMembership consumers_{*this, members_, sessions_};
  OffsetCommits commits_{*this, members_, sessions_};
  GroupReader reader_{*this, members_, sessions_};
  GroupCleaner cleaner_{*this, members_};
  ShareMembership share_members_{*this, members_};
  ProgressStore progress_{*this, random_.Fork("claims")};
  ShareOffsets share_offsets_{*this, members_};

  // When to update all groups again after an append has failed.
  MonotonicTime next_group_update_ = MonotonicTime::Never();
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
