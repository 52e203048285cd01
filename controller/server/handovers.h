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

// The answers of the leaders that a planned change would replace
// (docs/decisions/0062-planned-handovers.md). The metadata may change while the controller waits
// for them, so it must compute the change again afterwards. Not thread-safe.
class Handovers {
 public:
  // Asks each leader that `batches` would replace to prepare. Calls `done` at once if there is
  // none, and otherwise on `executor` within two seconds. `transport` must stay valid until then.
  static void Prepare(const MetadataImage& image, const Batches& batches, Transport& transport,
                      Executor& executor, std::function<void(const Handovers&)> done);
  // Returns the partitions that `batches` would take from one leader and give to another.
  static std::set<PartitionId> Find(const MetadataImage& image, const Batches& batches);

  // Returns those of Find() whose leaders are not ready. An automatic change leaves them out.
  std::set<PartitionId> Unready(const MetadataImage& image, const Batches& batches) const;
  // Returns NOT_READY if an operator's change must wait. It does not wait for a leader that has not
  // answered, because the operator may want to replace a broken one.
  absl::Status CheckForOperator(const MetadataImage& image, const Batches& batches) const;

 private:
  std::map<PartitionId, LeaderEpoch> ready_;
  std::set<BrokerId> silent_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_HANDOVERS_H_
