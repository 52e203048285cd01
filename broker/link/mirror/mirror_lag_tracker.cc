#include "broker/link/mirror/mirror_lag_tracker.h"

#include <algorithm>
#include <utility>

namespace conclave::link {

void MirrorLagTracker::OnFetched(const SourceBounds& source, Offset committed, size_t bytes,
                                 MonotonicTime now) {
  source_ = source;
  const Sample previous = std::exchange(
      newest_, {now, source.stable_end, std::max(committed, source.start), newest_.bytes + bytes});
  // The distances between the samples grow, so that a long first copy needs only a few hundred.
  if (unreached_.empty() || now - unreached_.back().at > (now - unreached_.front().at) / 16)
    unreached_.push_back(newest_);
  const auto is_reached = [&](const Sample& sample) {
    if (sample.source_end > committed) return false;
    complete_at_ = std::max(sample.at, complete_at_.value_or(sample.at));
    return true;
  };
  if (!is_reached(newest_) && !window_.empty()) is_reached(previous);
  std::erase_if(unreached_, is_reached);
  if (window_.empty() || now - window_.back().at >= Duration::Seconds(10))
    window_.push_back(newest_);
  if (window_.size() > 2) window_.erase(window_.begin());
}

void MirrorLagTracker::AddTo(v1::CopyReport& report, Offset committed, MonotonicTime now) const {
  report.set_copied_end(committed.value());
  report.set_source_start(source_.start.value());
  report.set_source_stable_end(source_.stable_end.value());
  report.set_source_end(source_.end.value());
  const bool has_newest = !window_.empty() && committed >= newest_.source_end;
  report.set_has_caught_up(has_newest || complete_at_.has_value());
  const Duration lag = now - (has_newest ? newest_.at : complete_at_.value_or(begun_at_));
  // A fetch waits at the source between two answers, and would have returned a new record.
  report.set_lag_ms(has_newest && lag < Duration::Seconds(1) ? 0 : lag.milliseconds());
  if (window_.empty() || now - newest_.at > Duration::Seconds(30)) return;
  const Sample& first = window_.front();
  const double seconds = std::max((now - first.at).seconds(), 1.0);
  report.set_bytes_per_second(static_cast<double>(newest_.bytes - first.bytes) / seconds);
  report.set_offsets_per_second(static_cast<double>(newest_.copied_end - first.copied_end) /
                                seconds);
  report.set_source_offsets_per_second(static_cast<double>(newest_.source_end - first.source_end) /
                                       seconds);
}

}  // namespace conclave::link
