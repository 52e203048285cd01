#ifndef CONCLAVE_BROKER_LINK_MIRROR_CATCH_UP_CLOCK_H_
#define CONCLAVE_BROKER_LINK_MIRROR_CATCH_UP_CLOCK_H_
#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::link {

// Measures how far a mirror is behind in time: it finds the last time at which the source had no
// more records than the mirror has now. Not thread-safe.
class CatchUpClock {
 public:
  void Observe(Offset at_source, Offset copied, MonotonicTime now) {
    // The distances between the samples grow, so that a long first copy needs only a few hundred.
    const size_t count = unreached_.size();
    if (count > 2 &&
        unreached_[count - 2].at - unreached_[count - 3].at < (now - unreached_.front().at) / 16)
      unreached_.erase(unreached_.end() - 2);
    unreached_.push_back({now, at_source});
    std::erase_if(unreached_, [&](const Sample& sample) {
      if (sample.offset <= copied)
        caught_up_at_ = std::max(caught_up_at_, std::optional(sample.at));
      return sample.offset <= copied;
    });
  }

  // Returns nullopt if the mirror has never caught up.
  std::optional<MonotonicTime> caught_up_at() const { return caught_up_at_; }

 private:
  struct Sample {
    MonotonicTime at;
    Offset offset;
  };

  std::vector<Sample> unreached_;
  std::optional<MonotonicTime> caught_up_at_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_CATCH_UP_CLOCK_H_
