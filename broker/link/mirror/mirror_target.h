#ifndef CONCLAVE_BROKER_LINK_MIRROR_MIRROR_TARGET_H_
#define CONCLAVE_BROKER_LINK_MIRROR_MIRROR_TARGET_H_

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/mirror/committed_batches.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_check.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::link {

// The state of a mirror's log in this cluster.
struct MirrorLogState {
  Offset start;
  Offset committed;
  Offset end;
  Offset tombstones_removed_below;
  // The first offset on the local disk.
  Offset local_start;
  // The size of the log on the local disk.
  uint64_t bytes = 0;
  // The first offset of the newest segment, which the leader has not compacted.
  Offset newest_segment;
  // The first offset of the oldest transaction without a marker. This is possible only in a topic
  // that had producers before a link made it a mirror.
  std::optional<Offset> open_transaction;
  // The setting `delete.retention.ms`. Absent: the topic is not compacted.
  std::optional<Duration> tombstone_retention;
  // True if the ISR has its minimum size, and all its replicas have acknowledged the whole log in
  // this leader epoch.
  bool is_replicated = false;
  // True if the feature level of the cluster is at least kCutLevel.
  bool has_cut_level = true;
};

// Gives a link access to the log of a mirror, while this broker leads the partition in one leader
// epoch. Its functions return errors after the leadership has ended. Not thread-safe. It must
// outlive its futures.
class MirrorTarget {
 public:
  virtual ~MirrorTarget() = default;

  // Returns the partition's mirroring state from the cluster metadata. The reference is valid until
  // the metadata changes.
  virtual const v1::LinkedPartitionRecord& record() const = 0;
  virtual bool is_paused() const = 0;
  virtual absl::StatusOr<MirrorLogState> Describe() const = 0;
  // Returns false if the replicas cannot truncate their logs at this offset.
  virtual bool CanRewind(Offset offset) const = 0;
  // Returns the groups of this cluster that have offsets in the topic.
  virtual Future<absl::StatusOr<std::set<std::string>>> ListGroups() = 0;

  // Reads the mirror's log. Returns at least the batch that contains `from`. Aborted batches have
  // no records.
  virtual Future<absl::StatusOr<BatchRange>> Read(Offset from) = 0;
  // Appends batches to the mirror's log. The first batch must begin at the end of the log. After an
  // error, the log may have some of them.
  virtual Future<absl::Status> Append(std::vector<ProducedBatch> batches) = 0;
  virtual Future<absl::Status> AwaitCommit(Offset end) = 0;
  // Begins to delete the records before `start`, as far as they are committed.
  virtual void RequestStart(Offset start) = 0;
  // Asks the controller to store the partition's new mirroring state, and waits until the metadata
  // has it. The change fails if the record has another version by then.
  virtual Future<absl::Status> Store(v1::LinkedPartitionRecord changed) = 0;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_MIRROR_TARGET_H_
