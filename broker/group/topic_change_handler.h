#ifndef CONCLAVE_BROKER_GROUP_TOPIC_CHANGE_HANDLER_H_
#define CONCLAVE_BROKER_GROUP_TOPIC_CHANGE_HANDLER_H_

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/group/consumer_membership.h"
#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/member_lookup.h"
#include "broker/group/new_partitions.h"
#include "broker/group/share/share_membership.h"
#include "broker/group/stale_offset_corrector.h"
#include "broker/group/topic_view.h"
#include "common/base/types/ids.h"

namespace conclave::group {

struct TopicChange {
  std::string name;
  // The new state of the topic; nullopt if it has been deleted.
  std::optional<TopicInfo> topic;
};

// Adapts the groups of one coordinator to the topics: it assigns new partitions, corrects stale
// offsets, and drops the offsets of purged topics. Not thread-safe. The references must outlive it.
class TopicChangeHandler {
 public:
  TopicChangeHandler(GroupRuntime& runtime, TopicView& topics, const MemberLookup& members,
                     ConsumerMembership& consumers, ShareMembership& share_members,
                     StaleOffsetCorrector& stale_offsets)
      : runtime_(runtime),
        topics_(topics),
        members_(members),
        consumers_(consumers),
        share_members_(share_members),
        stale_offsets_(stale_offsets) {}

  // `admit` decides whether a group has the memory for new partitions. The handler holds the
  // returned reservation until it has assigned the partitions. If `admit` fails, the handler
  // removes the group's members. Without this call, all groups are admitted.
  using AdmitPartitions =
      std::function<absl::StatusOr<std::shared_ptr<void>>(const std::string& group, NewPartitions)>;
  void SetAdmitPartitions(AdmitPartitions admit) { admit_partitions_ = std::move(admit); }

  // Applies created, changed and purged topics to the TopicView and to the groups. It changes
  // groups only if the coordinator `is_serving`.
  void Apply(const std::vector<TopicChange>& changes, const std::vector<TopicId>& purged,
             bool is_serving, Now now);
  // Adapts all groups to the current topics. Call this after loading, and after a failed append.
  void UpdateAllGroups(Now now);

 private:
  const GroupImage& speculative() const { return runtime_.speculative(); }
  // Reserves memory for a group's new partitions, and returns the reservation. Call it before they
  // are assigned; see SetAdmitPartitions().
  std::shared_ptr<void> AdmitNewPartitions(const std::string& group, Now now);
  void UpdateGroup(const std::string& group, Now now);
  void ForgetPurgedTopics();

  GroupRuntime& runtime_;
  TopicView& topics_;
  const MemberLookup& members_;
  ConsumerMembership& consumers_;
  ShareMembership& share_members_;
  StaleOffsetCorrector& stale_offsets_;
  AdmitPartitions admit_partitions_;
  // The deleted topics whose offsets may still have to be removed.
  std::set<TopicId> purged_topics_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_TOPIC_CHANGE_HANDLER_H_
