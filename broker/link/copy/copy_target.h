#ifndef CONCLAVE_BROKER_LINK_COPY_COPY_TARGET_H_
#define CONCLAVE_BROKER_LINK_COPY_COPY_TARGET_H_

#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/committed_batches.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_check.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::link {

// The state of the log that receives a copy.
struct CopyLog {
  Offset start;
  Offset committed;
  Offset end;
  Offset tombstones_removed_below;
  // The first offset on the disk, and the size of the log there.
  Offset local_start;
  uint64_t bytes = 0;
  // The first offset of the newest segment, which the leader has not compacted.
  Offset newest_segment;
  // The first offset of the oldest transaction without a marker. Only a topic that a link has taken
  // over can have one.
  std::optional<Offset> open_transaction;
  // The setting `delete.retention.ms`. Absent: the topic is not compacted.
  std::optional<Duration> tombstone_retention;
  // See LeaderReplica::IsFullyReplicated().
  bool is_replicated = false;
};

// One leadership of a linked partition in this cluster. Its functions return errors after the
// leadership has ended. Not thread-safe. It must outlive its futures.
class CopyTarget {
 public:
  virtual ~CopyTarget() = default;

  // The reference is valid until the metadata changes.
  virtual const v1::LinkedPartitionRecord& record() const = 0;
  virtual bool is_paused() const = 0;
  virtual absl::StatusOr<CopyLog> Describe() const = 0;
  // Returns false if the replicas cannot truncate their logs at this offset.
  virtual bool CanRewind(Offset offset) const = 0;

  // Returns at least the batch that contains `from`. Aborted batches have no records.
  virtual Future<absl::StatusOr<BatchRange>> Read(Offset from) = 0;
  // The first batch must begin at the end of the log. After an error, the log may have some of
  // them.
  virtual Future<absl::Status> Append(std::vector<ProducedBatch> batches) = 0;
  virtual Future<absl::Status> AwaitCommit(Offset end) = 0;
  // Begins to delete the records before `start`, as far as they are committed.
  virtual void RequestStart(Offset start) = 0;
  // Asks the controller to store a changed record(), and waits until the metadata has it. The
  // change fails if the record has another version by then.
  virtual Future<absl::Status> Store(v1::LinkedPartitionRecord changed) = 0;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_COPY_TARGET_H_
