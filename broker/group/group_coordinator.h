#ifndef CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
#define CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/coordinator/coordinator_runtime.h"
#include "broker/group/actions.h"
#include "broker/group/classic_membership.h"
#include "broker/group/consumer_membership.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/copied_offsets.h"
#include "broker/group/group_cleaner.h"
#include "broker/group/group_query_handler.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/lost_groups.h"
#include "broker/group/member_lookup.h"
#include "broker/group/member_session_manager.h"
#include "broker/group/offset_commit_handler.h"
#include "broker/group/runtime_types.h"
#include "broker/group/share/share_membership.h"
#include "broker/group/share/share_offset_admin.h"
#include "broker/group/share/share_progress_store.h"
#include "broker/group/stale_offset_corrector.h"
#include "broker/group/topic_change_handler.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/link_updates.pb.h"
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
// Components such as OffsetCommitHandler implement the rules. This class gives them access to the
// log and the timer. ClassicCoordinator and ConsumerHeartbeatAdapter add Kafka's two protocols to
// it.
class GroupCoordinator final : public coordinator::CoordinatorRuntime<RuntimeTypes>,
                               public GroupRuntime {
 public:
  GroupCoordinator(CoordinatorConfig config, Random random);

  // Sets the component that manages the members of classic groups. Call this before Load() if the
  // log may contain such groups. `classic` must exist as long as this object is used.
  void SetClassicMembership(ClassicMembership& classic) { members_.set_classic(classic); }

  // Sets the initial groups, replayed from the log below `epoch_start`. Call TopicsChanged() with
  // all topics first.
  void Load(GroupImage groups, Offset epoch_start, Now now);
  // Sets the groups that Load() creates if the log is empty; see OffsetsOfLostGroups().
  void SetLostGroups(std::vector<OffsetAtCut> offsets) { lost_groups_ = std::move(offsets); }

  // Returns the component of type `Part`, such as OffsetCommitHandler, or the coordinator itself.
  // Each request to a component gets exactly one Reply. Configure the TopicView and the
  // TopicChangeHandler before Load().
  template <class Part>
  Part& part() {
    return std::get<Part&>(std::tie(*this, topics_, topic_changes_, commits_, cleaner_,
                                    share_members_, progress_, share_offsets_));
  }

  // Reports created, changed and deleted topics. Before Load(), pass in all topics and the known
  // ids of purged topics. This metadata must be at least as new as the record that made this broker
  // the leader. After that, pass in only changes. The coordinator drops the offsets of a topic only
  // when it is purged.
  void TopicsChanged(const std::vector<TopicChange>& changes, const std::vector<TopicId>& purged,
                     Now now) {
    topic_changes_.Apply(changes, purged, IsServing(), now);
  }

  // --- Members ---

  void HandleMemberMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  // Reports that the stream is broken, or that the member has ended it.
  void StreamClosed(StreamId stream, Now now) { sessions_.StreamClosed(stream, now); }
  // Frees the compiled subscription patterns of members that have left.
  void ForgetUnusedPatterns();

  // --- Calls: each one gets exactly one Reply ---

  void CopyOffsets(RequestId request, const v1::CopyOffsetsRequest& copy, Now now) {
    StoreCopiedOffsets(*this, members_, request, copy, now);
  }
  void FetchOffsets(RequestId request, const v1::FetchOffsetsRequest& fetch, Now now);
  void DescribeGroups(RequestId request, const v1::DescribeGroupsRequest& describe, Now now);
  void ListGroups(RequestId request, const v1::ListGroupsRequest& list,
                  const GroupQueryHandler::Filter& is_listed = nullptr);

  // Answers with the stored start offsets and record counts of a share group. The driver must add
  // the values that only the partition leaders know.
  void DescribeShareOffsets(RequestId request, const v1::DescribeShareOffsetsRequest& asked,
                            Now now);

  // --- GroupRuntime ---

  const CoordinatorConfig& config() const override { return config_; }
  // Applies new settings. It ignores changes of `self` and of the limits for waiting requests.
  void SetConfig(const CoordinatorConfig& config) { config_ = config; }
  const TopicView& topics() const override { return topics_; }
  const GroupImage& committed() const override { return CoordinatorRuntime::committed(); }
  const GroupImage& speculative() const override { return CoordinatorRuntime::speculative(); }
  std::string DrawMemberId() override;
  MemberSessionManager& sessions() override { return sessions_; }
  bool AcceptRequest(RequestId request, Now now) override {
    return CoordinatorRuntime::AcceptRequest(request, now);
  }
  bool IsWaiting(RequestId request) const override {
    return CoordinatorRuntime::IsWaiting(request);
  }
  void Hold(RequestId request) override { CoordinatorRuntime::Hold(request); }
  void Answer(Reply reply) override { CoordinatorRuntime::Answer(std::move(reply)); }
  GroupRecordWriter NewWriter(Now now) override {
    return GroupRecordWriter(mutable_speculative(), now.wall);
  }
  std::optional<AppendTicket> Write(GroupRecordWriter& writer, std::vector<Reply> replies,
                                    Now now) override;
  std::optional<AppendTicket> Finish(GroupRecordWriter& writer, std::vector<Deferred> then,
                                     Now now) override;
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now) override {
    if (speculative().FindShareGroup(group) != nullptr)
      return share_members_.RemoveMembers(group, reasons, now);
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

  CoordinatorConfig config_;
  Random random_;
  TopicView topics_;

  MemberLookup members_{*this};
  MemberSessionManager sessions_{*this};
  ConsumerMembership consumers_{*this, members_, sessions_};
  OffsetCommitHandler commits_{*this, members_, sessions_};
  GroupQueryHandler reader_{*this, members_, sessions_};
  GroupCleaner cleaner_{*this, members_};
  ShareMembership share_members_{*this, members_};
  ShareProgressStore progress_{*this, random_.Fork("claims")};
  ShareOffsetAdmin share_offsets_{*this, members_};
  StaleOffsetCorrector stale_offsets_{*this, members_};
  TopicChangeHandler topic_changes_{*this,      topics_,        members_,
                                    consumers_, share_members_, stale_offsets_};

  std::vector<OffsetAtCut> lost_groups_;
  // The records of the lost groups, which the loaded state already includes. They must be in the
  // log before any other record. `first_ticket_` is their last append, unless that has failed.
  std::vector<GroupRecord> first_records_;
  std::optional<AppendTicket> first_ticket_;

  // The time of the next attempt to adapt all groups to the current topics, after an append has
  // failed.
  MonotonicTime next_group_update_ = MonotonicTime::Never();
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_COORDINATOR_H_
