#ifndef CONCLAVE_BROKER_SERVER_SHARES_RUN_CACHE_H_
#define CONCLAVE_BROKER_SERVER_SHARES_RUN_CACHE_H_

#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/shares/record_run.h"
#include "broker/server/shares/run_read.h"
#include "broker/server/shares/share_context.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::broker {

// Keeps the last reads of one share partition, because a member often takes only a few records of a
// batch. Retries have runs of their own, so that they do not displace the new records.
//
// Not thread-safe; use it on the shard's executor.
class RunCache {
 public:
  // The limit for all caches of a shard, which applies after Trim().
  static constexpr size_t kMaxBytesOfShard = size_t{32} << 20;

  // Only `id`, `group` and `read_committed` of `options` count. See RunRead for `on_change`.
  // `context` must outlive this object.
  RunCache(ShareContext& context, RunRead::Options options, std::function<void()> on_change)
      : context_(context), options_(std::move(options)), on_change_(std::move(on_change)) {}
  ~RunCache() { Clear(); }

  // Returns a run that contains `from`, or nullptr if the caller must wait for `on_change`. The run
  // is valid until the next call of any method.
  absl::StatusOr<const RecordRun*> Find(Offset from, bool decode, bool is_retry);
  // Calls Clear() if the shard is over its limit.
  void Trim();
  // Drops the runs that Find() has not returned since the last call of this method.
  void DropUnused();

 private:
  struct Slot {
    std::optional<RecordRun> run;
    std::optional<RunRead> read;
    absl::Status error;
    bool was_used = false;
  };

  void FinishRead(Slot& slot);
  void Drop(Slot& slot);
  void Clear();

  ShareContext& context_;
  RunRead::Options options_;
  const std::function<void()> on_change_;
  // The key has the arguments `decode` and `is_retry`.
  std::map<std::pair<bool, bool>, Slot> slots_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_RUN_CACHE_H_
