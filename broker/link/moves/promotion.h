#ifndef CONCLAVE_BROKER_LINK_MOVES_PROMOTION_H_
#define CONCLAVE_BROKER_LINK_MOVES_PROMOTION_H_

#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/moves/obstacles.h"
#include "broker/link/source/source_cluster.h"
#include "broker/link/sync/local_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "broker/link/sync/source_ends.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::link {

// One attempt to promote topics or to move groups; link.proto has the rules. A source that fails is
// an obstacle, and not an error.
//
// Not thread-safe. It must outlive its future, and the references must outlive it.
class Promotion {
 public:
  // `source` has the reason if the broker cannot connect. A forced promotion does not need it.
  Promotion(v1::LinkRecord link, absl::StatusOr<std::unique_ptr<SourceCluster>> source,
            LocalCluster& local, Executor& executor)
      : link_(std::move(link)),
        source_(std::move(source)),
        local_(local),
        executor_(executor),
        topics_(CopiedTopicsOf(local.image(), link_.id())) {}

  Future<absl::StatusOr<v1::PromoteLinkResponse>> Promote(v1::PromoteLinkRequest request);
  Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> MoveGroups(v1::MoveLinkGroupsRequest request);

 private:
  struct Observation {
    CopiedGroups groups;
    SourceEnds ends;
  };

  LinkEnds Ends() const { return {link_, **source_, local_}; }
  // Copies the offsets and reads the ends of the source twice. Returns false after an obstacle.
  Future<bool> ObserveTwice();
  Future<absl::Status> Observe(Observation& observation);
  Future<bool> FindObstacles(const v1::PromoteLinkRequest& request);
  // Copies the settings and the ACLs a last time.
  Future<absl::Status> SyncTheRest(bool promotes_all);
  Future<bool> NameOpenTransactions();
  void CheckGroup(const std::string& name, bool accepts_repeats);
  void WarnOfDeniedWrites();
  Future<absl::Status> Commit(const v1::PromoteLinkRequest& request);

  const v1::LinkRecord link_;
  const absl::StatusOr<std::unique_ptr<SourceCluster>> source_;
  LocalCluster& local_;
  Executor& executor_;
  // The topics of the attempt that are not promoted yet.
  LinkedTopics topics_;
  Observation before_;
  Observation after_;
  CopyReports copies_;
  Obstacles found_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MOVES_PROMOTION_H_
