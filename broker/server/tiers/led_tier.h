#ifndef CONCLAVE_BROKER_SERVER_TIERS_LED_TIER_H_
#define CONCLAVE_BROKER_SERVER_TIERS_LED_TIER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/bucket/upload_lag.h"
#include "broker/server/tiers/elected_replica.h"
#include "broker/server/tiers/sweep_schedule.h"
#include "broker/server/tiers/tier_exit.h"
#include "broker/server/tiers/tier_loader.h"
#include "broker/server/tiers/tier_plan.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/broker_config.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {

// Looks after the tier of one partition during one leadership: it loads, uploads, applies retention
// and sweeps, and knows what the bucket lacks.
//
// Not thread-safe; use it on the shard's executor. Destroy it in a task of its own, and not in a
// callback of a replica. That ends its work, except for a change that the bucket's executor has
// begun.
class LedTier {
 public:
  // Called when a change or a sweep has ended, also by the destructor. `bytes` is the memory that
  // the change has held.
  struct Events {
    std::function<void(size_t bytes)> on_changed;
    std::function<void()> on_swept;
  };

  // `config` must outlive this object.
  LedTier(const ElectedReplica& elected, const BucketConfig& config, Events events)
      : elected_(elected), config_(config), events_(std::move(events)), loader_(elected) {}
  ~LedTier();

  // Returns false if the leadership has ended. Only the destructor may be called then.
  bool IsCurrent() const { return elected_.Find() != nullptr; }

  // Looks at the log. Returns the memory in bytes that a change needs, or nullopt if none is due.
  std::optional<size_t> Check();
  // Starts the change that Check() has found in this task.
  void StartChange(size_t bytes);
  // Starts a sweep and returns true, if one is due.
  bool StartSweep();

  void AddTo(v1::UploadReport& report) const;
  // Returns true if the topic is not tiered any more, but its first upload may still be committed.
  // That would bring back records that are deleted only on the disks meanwhile.
  bool MayGainRecords() const;
  // Returns whether the producer's transaction has committed. It must be open in the log, and begin
  // below the end of the tier. Returns nullopt until the leader has read that from the bucket.
  std::optional<bool> HasCommitted(ProducerId producer) const;

 private:
  MonotonicTime Now() const { return elected_.executor.clock().Now(); }
  // Returns the estimated size of the records that wait for their upload.
  uint64_t WaitingBytes(const Replica& replica) const;
  void NoteFlush(const Replica& replica);
  // Returns what the settings of the topic let expire, according to `facts_`.
  tier::Retention LimitsOf(const Replica& replica) const;
  // Returns true if HasCommitted() needs an answer from the bucket.
  bool LacksCutCommits(const Replica& replica) const;
  Future<absl::Status> LoadCutCommits(v1::TierPointer pointer);
  bool IsUploadDue(const Replica& replica, uint64_t waiting_bytes) const;
  Future<absl::Status> Change(size_t bytes);
  void FinishChange();
  void FinishSweep();

  const ElectedReplica elected_;
  const BucketConfig& config_;
  const Events events_;
  TierLoader loader_;
  UploadLag lag_;
  SweepSchedule sweeps_;
  TierExit exit_;

  // The last flush that this leader has seen, and the offset up to which it must upload for that. A
  // new leader flushes, too, because it does not know how long the records have waited.
  int64_t flushes_ = -1;
  Offset flush_end_;
  // No change is planned before the metadata has this generation.
  int64_t committed_generation_ = 0;
  // True from the start of a change until its result is known.
  bool may_commit_ = false;
  // The result of ReadCutCommits(), and the end of the tier to which it belongs.
  std::set<ProducerId> cut_commits_;
  std::optional<Offset> cut_at_;
  TierStep step_;
  LogFacts facts_;
  bool prefers_upload_ = true;

  absl::Status failure_;
  absl::Status sweep_failure_;
  Duration pause_;
  MonotonicTime not_before_;
  size_t held_bytes_ = 0;
  std::optional<Future<absl::Status>> change_;
  std::optional<Future<absl::Status>> sweep_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_LED_TIER_H_
