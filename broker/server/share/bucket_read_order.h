#ifndef CONCLAVE_BROKER_SERVER_SHARE_BUCKET_READ_ORDER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_BUCKET_READ_ORDER_H_

#include <functional>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Chooses which unfinished record a share partition reads next from the bucket. After a failed
// read, the later records get their turn first, so that a lost object does not hold them up. Not
// thread-safe.
class BucketReadOrder {
 public:
  // Returns the first waiting record at or after the given offset; nullopt if there is none.
  using Finder = std::function<std::optional<Offset>(Offset)>;

  // Returns the record to read, which lies below `end`. Returns nullopt if there is none, and
  // during the pause before the failed reads are repeated.
  std::optional<Offset> Next(const Finder& find, Offset end, MonotonicTime now) {
    if (now < paused_until_) return std::nullopt;
    if (const std::optional<Offset> next = find(from_); next && *next < end) return next;
    if (from_ > Offset()) paused_until_ = now + Duration::Milliseconds(500);
    from_ = Offset();
    return std::nullopt;
  }

  void OnFailed(Offset offset) { from_ = offset + 1; }

 private:
  Offset from_;
  MonotonicTime paused_until_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_BUCKET_READ_ORDER_H_
