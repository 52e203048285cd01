#ifndef CONCLAVE_BROKER_LINK_SYNC_CUT_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_CUT_SYNC_H_
#include "absl/status/status.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/sync/cut_queue.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/data/link/linked_topics.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/link_state.h"

namespace conclave::link {

// Copies the offsets of a link's groups in rounds, always from a consistent cut
// (docs/decisions/0101-consistent-cuts.md).
//
// Not thread-safe. It must outlive its futures, and only one may run at a time.
class CutSync {
 public:
  explicit CutSync(const Clock& clock) : clock_(clock) {}

  // Reads a new cut from the source, whose metadata must be fresh.
  Future<absl::Status> Read(const LinkClusters& ends);
  // Stores the offsets of the newest consistent cut. It does not need the source, so an operator
  // can still exclude a partition after a disaster. Returns the first error of a group.
  Future<absl::Status> Store(const LinkClusters& ends);

  const MirroredGroups& groups() const { return groups_; }
  v1::CutReport Report() const;

 private:
  Future<absl::Status> AddCut(const LinkClusters& ends);
  Future<bool> UpdateCopies(const LinkClusters& ends, LogStarts released);
  // Finds the topics, partitions and groups for which the promise of a cut does not hold.
  void FindRisks(const SourceGroups& usable, const MetadataImage& image);

  const Clock& clock_;
  const WallTime started_at_ = clock_.WallNow();
  CutQueue cuts_;
  // The topics of the newest cut.
  LinkedTopics topics_;
  MirrorReports copies_;
  MirroredGroups groups_;
  // True if the newest cut was read after `groups_`.
  bool is_fresh_ = false;
  // The time in this report is that of the last cut that was stored for all groups.
  v1::CutReport stored_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_CUT_SYNC_H_
