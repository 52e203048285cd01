#include "client/group/poll_pacer.h"

#include <algorithm>

namespace conclave::client {

void PollPacer::Returned(size_t records, MonotonicTime now) {
  if (records == 0) return;
  records_ = records;
  returned_at_ = now;
}

void PollPacer::Finished(MonotonicTime now) {
  if (!returned_at_) return;
  const Duration work = now - *returned_at_;
  returned_at_.reset();
  if (records_ == 1 && work >= interval_) interval_ = work * 2;
  const Duration limit = std::min(interval_, work_limit_);
  const auto records = static_cast<double>(records_);
  // The number of records that would take all the time.
  const double fit = records * limit.seconds() / std::max(work.seconds(), 1e-6);
  if (work >= limit) {
    max_records_ = std::max<size_t>(1, static_cast<size_t>(fit / 2));
  } else if (max_records_) {
    max_records_ = std::max(*max_records_, static_cast<size_t>(std::min(fit * 0.75, records * 2)));
  }
}

size_t PollPacer::Limit(size_t wanted) const {
  return std::min(wanted, max_records_.value_or(wanted));
}

}  // namespace conclave::client
