#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_CACHE_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_CACHE_H_

#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_read_result.h"
#include "broker/server/share/share_record_reader.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::broker {

// Keeps the last reads of one share partition, because a member often takes only a few records of a
// batch. Reads for redeliveries are cached separately, so that they do not displace the new
// records. Those from the bucket are separate again, because they may hang.
//
// Not thread-safe; use it on the shard's executor.
class ShareReadCache {
 public:
  // The maximum total size of all read caches of a shard. Trim() enforces it.
  static constexpr size_t kMaxBytesOfShard = size_t{32} << 20;

  enum class Purpose { kNewRecords, kRetry, kRetryFromBucket };

  // Uses only the fields `id`, `group` and `read_committed` of `options`. `on_change` asks the
  // owner to call Find() again. `context` must outlive this object.
  ShareReadCache(ShareContext& context, ShareRecordReader::Options options,
                 std::function<void()> on_change)
      : context_(context), options_(std::move(options)), on_change_(std::move(on_change)) {}
  ~ShareReadCache() { Clear(); }

  // Returns a read result that contains `from`, or nullptr if the caller must wait for `on_change`.
  // The result is valid until the next call of any method.
  absl::StatusOr<const ShareReadResult*> Find(Offset from, bool decode, Purpose purpose);
  // Empties this cache if the shard's caches together exceed kMaxBytesOfShard.
  void Trim();
  // Drops the cached read results that Find() has not returned since the last call of this method.
  // A retry from the bucket stays until Find() has returned it once, or it would never reach busy
  // members.
  void DropUnused();

 private:
  struct Slot {
    std::optional<ShareReadResult> run;
    std::optional<ShareRecordReader> read;
    absl::Status error;
    bool was_used = false;
    bool was_returned = false;
  };

  void FinishRead(Slot& slot);
  void Drop(Slot& slot);
  void Clear();

  ShareContext& context_;
  ShareRecordReader::Options options_;
  const std::function<void()> on_change_;
  // The cached and the running reads. The key is the pair of Find()'s arguments `decode` and
  // `purpose`.
  std::map<std::pair<bool, Purpose>, Slot> slots_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_CACHE_H_
