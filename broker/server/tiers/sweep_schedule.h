#ifndef CONCLAVE_BROKER_SERVER_TIERS_SWEEP_SCHEDULE_H_
#define CONCLAVE_BROKER_SERVER_TIERS_SWEEP_SCHEDULE_H_

#include <cstdint>
#include <optional>

#include "broker/tier/sweep.h"
#include "common/base/types/time.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {

// Decides when a leader sweeps its partition. A sweep costs several requests, so it runs only after
// records have expired, an upload has failed, or old roots have accumulated. It waits before it
// starts, so that readers with the previous pointer can finish. Not thread-safe.
class SweepSchedule {
 public:
  struct Due {
    v1::TierPointer pointer;
    tier::Sweep::Scope scope;
  };

  // Reports the committed pointer. Returns a sweep if one should start now; call Finished() after
  // it.
  std::optional<Due> Observe(const v1::TierPointer& pointer, Duration delay, MonotonicTime now);
  void Finished(bool has_succeeded);
  // Reports that objects anywhere in the partition become garbage with the commit after
  // `generation`.
  void ExpectOrphans(int64_t generation);

 private:
  // A new leader does not know what the earlier ones have left.
  std::optional<int64_t> orphans_after_ = 0;
  int64_t swept_generation_ = 0;
  int64_t swept_start_ = 0;
  std::optional<Due> next_;
  MonotonicTime next_at_;
  bool is_running_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_SWEEP_SCHEDULE_H_
