#ifndef CONCLAVE_BROKER_LINK_PROMOTION_MIRROR_PROMOTION_H_
#define CONCLAVE_BROKER_LINK_PROMOTION_MIRROR_PROMOTION_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/promotion/promotion_obstacles.h"
#include "broker/link/promotion/source_queues.h"
#include "broker/link/source/source_client.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "broker/link/sync/source_ends.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// One attempt to promote mirror topics (make them writable), or to move groups from the source
// cluster to this cluster; link.proto has the rules. If the source cluster fails, the call still
// succeeds, and lists the failure in `obstacles` (the reasons that block the promotion).
//
// Not thread-safe. It must outlive its future, and the references must outlive it.
class MirrorPromotion {
 public:
  // `source` is an error if the broker cannot connect to the source cluster. A forced promotion
  // works without the source.
  MirrorPromotion(v1::LinkRecord link, absl::StatusOr<std::unique_ptr<SourceClient>> source,
                  DestinationCluster& local, Executor& executor)
      : link_(std::move(link)),
        source_(std::move(source)),
        local_(local),
        executor_(executor),
        topics_(CopiedTopicsOf(local.image(), link_.id())) {}

  Future<absl::StatusOr<v1::PromoteLinkResponse>> Promote(v1::PromoteLinkRequest request);
  Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> MoveGroups(v1::MoveLinkGroupsRequest request);

 private:
  struct Observation {
    LinkedTopics topics;
    SourceGroups at_source;
    MirroredGroups groups;
    SourceEnds ends;
  };

  LinkClusters Ends() const { return {link_, **source_, local_}; }
  // Reads the source's group offsets and end offsets, twice, to detect clients that are still
  // active there. Returns false if a problem blocks the promotion.
  // `is_final` selects the groups that get their newest offsets if the attempt finds no obstacle.
  using IsFinal = std::function<bool(const std::string& name, const SourceGroup& group)>;
  // `must_be_quiet` selects the groups that must not have committed for `group_quiet_ms`.
  using MustBeQuiet = std::function<bool(const std::string& name, const MirroredGroup& group)>;
  Future<bool> ObserveTwice(IsFinal is_final, MustBeQuiet must_be_quiet, int64_t group_quiet_ms);
  // Fills `recent_committers_` after the first observation.
  Future<bool> FindRecentCommitters(MustBeQuiet must_be_quiet, int64_t quiet_ms);
  Future<absl::Status> Observe(Observation& observation);
  // Fills `final_groups_`, and changes `after_` as if their offsets were stored. The checks can
  // then run before the attempt has any effect on the offsets.
  void PlanFinalOffsets(const IsFinal& is_final);
  // Stores the offsets of `final_groups_`, which are newer than the link's last cut. Call it only
  // if the checks have found no obstacle, because a forced promotion may follow a refused attempt.
  // Adds an obstacle if a group does not get its offsets.
  Future<bool> StoreFinalOffsets();
  // Adds an obstacle if the final offsets would not be a consistent cut, because a topic of the
  // link is behind. Call it after the other checks, whose obstacles are more exact. Warns of later
  // results if the link still copies topics after this attempt.
  void CheckResultsAreCopied(bool source_stays_in_use);
  Future<bool> CheckTopics(LogStarts released, PromotionObstacles& found);
  // Finds the transactions whose commit a producer may repeat in this cluster.
  Future<absl::Status> FindCopiedCommits();
  // Copies the ACLs and the settings of groups a last time.
  Future<absl::Status> SyncAclsAndGroupSettings();
  Future<bool> FindObstacles(const v1::PromoteLinkRequest& request);
  Future<bool> FindRisksOfForce();
  // Copies the settings and the ACLs a last time.
  Future<absl::Status> SyncTheRest(bool promotes_all);
  Future<bool> NameOpenTransactions();
  // Returns true if the group has no members, and has committed nothing since the first
  // observation or shortly before it.
  bool HasStopped(const std::string& name, const SourceGroup& group) const;
  void CheckGroups(const v1::PromoteLinkRequest& request);
  void CheckGroup(const std::string& name, bool accepts_repeats);
  // Returns the queues of the source; adds an obstacle if the source does not list them.
  Future<SourceQueues> ReadQueues();
  // Call it after SyncAclsAndGroupSettings().
  Future<bool> CheckQueues(const v1::PromoteLinkRequest& request);
  void CheckNewTopics(const TopicOmissions& omissions);
  Future<absl::Status> CheckOffsetsInOtherTopics(const v1::MoveLinkGroupsRequest& request,
                                                 const TopicOmissions& omissions);
  // The link copies the progress of groups even if their results go to a promoted topic at the
  // source.
  Future<bool> WarnOfLateWrites();
  void WarnOfEarlierPromotions();
  // Warns of groups that have lost their offsets here. Returns the groups that it has checked.
  Future<LocalGroups> CheckLocalGroups();
  void WarnOfOffsetsOnlyHere(LocalGroups groups);
  Future<bool> WarnOfUnselectedGroups();
  Future<bool> WarnOfUncopiedSettings();
  void CheckDeletions(bool accepts_repeats);
  void CheckBucket(bool is_forced);
  void WarnOfDeniedWrites();
  Future<absl::Status> Commit(const v1::PromoteLinkRequest& request);

  const v1::LinkRecord link_;
  const absl::StatusOr<std::unique_ptr<SourceClient>> source_;
  DestinationCluster& local_;
  Executor& executor_;
  // The topics of the attempt that are not promoted yet.
  LinkedTopics topics_;
  Observation before_;
  Observation after_;
  // The groups without members whose consumers may still run at the source, with the reason.
  std::map<std::string, std::string> recent_committers_;
  MirrorReports copies_;
  SourceGroups final_groups_;
  // The groups that must have their final offsets before the attempt succeeds.
  std::vector<std::string> checked_groups_;
  // A partition whose copy may lack results of the final groups; empty if there is none.
  std::string lagging_;
  std::vector<uint64_t> commits_;
  PromotionObstacles found_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_PROMOTION_MIRROR_PROMOTION_H_
