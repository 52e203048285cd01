#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_PARTITION_UPLOADER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_PARTITION_UPLOADER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "broker/bucket/retention.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/bucket/upload/garbage_sweep_schedule.h"
#include "broker/server/bucket/upload/log_from_tier_loader.h"
#include "broker/server/bucket/upload/rebuild_schedule.h"
#include "broker/server/bucket/upload/tier_plan.h"
#include "broker/server/bucket/upload/tiering_disablement.h"
#include "broker/server/bucket/upload/upload_context.h"
#include "broker/server/bucket/upload_lag_tracker.h"
#include "common/base/executor/future.h"
#include "common/base/random/backoff.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/broker_config.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/health.pb.h"
#include "glog/logging.h"

namespace conclave::broker {

// Manages one partition's records in the bucket (its tier) during one leadership. It loads and
// uploads records, applies retention, deletes unreferenced objects, and tracks the upload lag.
//
// Not thread-safe; use it on the shard's executor. Destroy it in a task of its own, and not in a
// callback of a replica. That ends its work, except for a change that the bucket's executor has
// begun.
class PartitionUploader {
 public:
  // `on_changed` is called when an upload or another change in the bucket has ended, with the
  // memory that it has held. `on_swept` is called when garbage collection has ended. The destructor
  // may call both.
  struct Events {
    std::function<void(size_t bytes)> on_changed;
    std::function<void()> on_swept;
  };

  // `config` must outlive this object.
  PartitionUploader(UploadContext context, const BucketConfig& config, Events events)
      : context_(std::move(context)), config_(config), events_(std::move(events)) {}
  ~PartitionUploader();

  // Returns false if the leadership has ended. Only the destructor may be called then.
  bool IsCurrent() const { return leadership_.Find() != nullptr; }

  const UploadContext& context() const { return context_; }

  // Checks whether the partition's data in the bucket needs a change, such as an upload. Returns
  // the memory in bytes that the change needs, or nullopt if no change is due.
  std::optional<size_t> Check();
  // Starts the upload or other change that Check() has found. Call both in the same executor task.
  void StartChange(size_t bytes);
  // Starts to delete unreferenced objects from the bucket if that is due. Returns true if it has
  // started.
  bool StartSweep();

  void AddTo(v1::UploadReport& report) const;
  // Returns an offset below which all acknowledged records lie; nullopt if this leader cannot be
  // sure of that. With `flushes`, it uploads these records at once.
  std::optional<Offset> EndForCut(bool flushes);
  bool has_failed_rebuild() const { return !rebuilds_.failure().ok(); }
  void RequestRebuild() { rebuilds_.Request(); }
  // Returns true if the topic is not tiered any more, but its first upload may still be committed.
  // If records were deleted only from the disks now, that upload would make them readable again.
  bool MayGainRecords() const;
  // Returns whether the producer's transaction has committed. The transaction must be open in the
  // local log, and begin within the uploaded records. Returns nullopt until the leader has read the
  // outcome from the bucket.
  std::optional<bool> HasCommitted(ProducerId producer) const;

 private:
  // The kinds of work that Check() can find.
  enum class Work {
    // An elected replica looks in the bucket for a manifest that is newer than the manifest in the
    // metadata.
    kAdopt,
    // An elected replica aligns its local log with the records in the bucket; see
    // LogFromTierLoader.
    kLoad,
    // The leader reads which transactions have their commit marker after the last uploaded offset;
    // see HasCommitted().
    kLoadCutCommits,
    // The leader finds out whether the controller has committed its last upload; see
    // MayGainRecords().
    kConfirm,
    // The leader runs the planned change in `step_`, such as an upload or retention.
    kStep,
  };

  const Replica& replica() const { return *CHECK_NOTNULL(leadership_.Find()); }
  // Updates what this object knows about the log of the leader.
  void Observe(const Replica& replica);
  std::optional<Work> NextWork(const Replica& replica);
  MonotonicTime Now() const { return context_.executor.clock().Now(); }
  // Returns the estimated size of the records that wait for their upload.
  uint64_t WaitingBytes(const Replica& replica) const;
  void NoteFlush(const Replica& replica);
  // Returns the retention limits for the tier, computed from the topic's settings and `facts_`.
  bucket::Retention LimitsOf(const Replica& replica) const;
  // Returns true if the leader must still read the outcome of open transactions from the bucket.
  bool LacksCutCommits(const Replica& replica) const;
  Future<absl::Status> LoadCutCommits(v1::TierPointer pointer);
  bool IsUploadDue(const Replica& replica, uint64_t waiting_bytes) const;
  Future<absl::Status> Change(Work work, size_t bytes);
  // Returns true if the leader should upload records before it deletes them, for a restore.
  bool UploadsBeforeDeletion(const Replica& replica) const;
  void NoteStep(const absl::Status& result, Offset uploaded);
  void FinishChange(const absl::Status& result);

  const UploadContext context_;
  Leadership& leadership_ = *context_.leadership;
  const BucketConfig& config_;
  const Events events_;
  LogFromTierLoader loader_{context_};
  UploadLagTracker lag_;
  GarbageSweepSchedule sweeps_;
  TieringDisablement exit_;
  RebuildSchedule rebuilds_;
  // The log end at the election. This leader does not know the age of earlier records.
  std::optional<Offset> inherited_end_;
  // The number of uploads for which the pending deletion has waited.
  int uploads_before_deletion_ = 0;

  // The number of the last flush (a request to upload all records now) that this leader has seen.
  // It starts at -1, so that a new leader flushes: it does not know how long the records have
  // waited.
  int64_t flushes_ = -1;
  // The records below this offset must be uploaded without delay, because a flush was requested.
  Offset flush_end_;
  // The last committed version of the partition's manifest. The next change in the bucket waits
  // until the metadata shows this version.
  int64_t committed_generation_ = 0;
  // True while the controller may still commit an upload or another change whose result this leader
  // does not know.
  bool may_commit_ = false;
  // The producers whose transactions begin in the uploaded records and commit after them.
  std::set<ProducerId> cut_commits_;
  // The end offset of the uploaded records at the time when `cut_commits_` was read.
  std::optional<Offset> cut_at_;
  std::optional<Work> work_;
  TierStep step_;
  LocalLogState facts_;
  bool prefers_upload_ = true;

  absl::Status failure_;
  absl::Status sweep_failure_;
  Backoff backoff_{Duration::Seconds(1), Duration::Seconds(16)};
  MonotonicTime not_before_;
  // The bytes of memory reserved for the running upload or other change; nullopt if no change runs.
  std::optional<size_t> held_bytes_;
  bool is_sweeping_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_PARTITION_UPLOADER_H_
