#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_GARBAGE_SWEEP_SCHEDULE_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_GARBAGE_SWEEP_SCHEDULE_H_

#include <cstdint>
#include <optional>

#include "broker/bucket/garbage_sweep.h"
#include "common/base/types/time.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::broker {

// Decides when a leader sweeps its partition, that is, deletes unreferenced objects from the
// bucket. A sweep costs several requests, so it runs only after records have expired, an upload has
// failed, or old manifest roots have accumulated. It waits before it starts, so that readers with
// the previous pointer can finish. Not thread-safe.
class GarbageSweepSchedule {
 public:
  struct Due {
    v1::TierPointer pointer;
    bucket::GarbageSweep::Scope scope;
  };

  // Reports the pointer to the partition's committed manifest. Returns a value if garbage
  // collection should start now; call Finished() when it ends.
  std::optional<Due> Observe(const v1::TierPointer& pointer, Duration delay, MonotonicTime now);
  void Finished(bool has_succeeded);
  // Requests garbage collection of all objects of the partition, once a manifest version after
  // `generation` is committed. That commit may leave unreferenced objects.
  void ExpectOrphans(int64_t generation);

 private:
  // A full garbage collection is due when the version of the partition's manifest exceeds this
  // value. It starts at 0, because earlier leaders may have left unreferenced objects.
  std::optional<int64_t> orphans_after_ = 0;
  int64_t swept_generation_ = 0;
  int64_t swept_start_ = 0;
  std::optional<Due> next_;
  MonotonicTime next_at_;
  bool is_running_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_GARBAGE_SWEEP_SCHEDULE_H_
