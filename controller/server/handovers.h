#ifndef CONCLAVE_CONTROLLER_SERVER_HANDOVERS_H_
#define CONCLAVE_CONTROLLER_SERVER_HANDOVERS_H_

#include <functional>
#include <map>
#include <set>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/image.h"
#include "common/network/transport/transport.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Tracks which partition leaders are ready for a planned leader change. A leader is ready when all
// records that it has acknowledged are committed (docs/decisions/0062-planned-handovers.md). The
// metadata may change while the controller waits for the leaders, so it must compute the change
// again afterwards. Not thread-safe.
class Handovers {
 public:
  // Asks each leader that `batches` would replace to prepare for the handover. Calls `done` at once
  // if no leader changes, and otherwise on `executor` within two seconds. `transport` must stay
  // valid until then.
  static void Prepare(const MetadataImage& image, const Batches& batches, Transport& transport,
                      Executor& executor, std::function<void(const Handovers&)> done);
  // Returns the partitions that `batches` would take from one leader and give to another.
  static std::set<PartitionId> Find(const MetadataImage& image, const Batches& batches);

  // Returns the partitions whose leader `batches` would replace, but is not ready for the handover.
  // Automatic leader changes skip these partitions. A demoted leader that has not answered counts
  // as ready, because it may be too slow ever to answer in time.
  std::set<PartitionId> Unready(const MetadataImage& image, const Batches& batches) const;
  // Returns NOT_READY if an operator's request would replace a leader that is not ready for the
  // handover. Ignores leaders that have not answered, so that an operator can replace a broken
  // leader.
  absl::Status CheckForOperator(const MetadataImage& image, const Batches& batches) const;

 private:
  std::map<PartitionId, LeaderEpoch> ready_;
  std::set<BrokerId> silent_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_HANDOVERS_H_
