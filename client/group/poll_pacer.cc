#include "client/group/poll_pacer.h"

#include <algorithm>
#include <cstdint>

namespace conclave {

void PollPacer::Returned(size_t records, MonotonicTime now) {
  if (records == 0) return;
  records_ = records;
  returned_at_ = now;
}

void PollPacer::Finished(MonotonicTime now) {
  if (!returned_at_) return;
  const Duration work = now - *returned_at_;
  returned_at_.reset();
  per_record_ = std::max(work / static_cast<int64_t>(records_), per_record_ / 2);
  if (records_ == 1 && work >= interval_) interval_ = work * 2;
}

void PollPacer::LowerBudget(Duration budget) { budget_ = std::min(budget_, budget); }

size_t PollPacer::Limit(size_t wanted) const {
  if (per_record_ <= Duration()) return wanted;
  const int64_t fit = budget_.nanoseconds() / per_record_.nanoseconds();
  return std::min(wanted, static_cast<size_t>(std::max<int64_t>(1, fit)));
}

}  // namespace conclave
