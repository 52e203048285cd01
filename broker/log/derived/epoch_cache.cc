#include "broker/log/derived/epoch_cache.h"

#include <algorithm>

namespace conclave::log {

bool EpochCache::AddBatch(LeaderEpoch epoch, Offset start) {
  if (epoch.value() < 0) return false;
  if (!starts_.empty()) {
    // Most batches have the same epoch as the one before, and add nothing. In an undamaged log,
    // neither the epochs nor the offsets decrease. The CRC of a batch does not cover its leader
    // epoch, so a damaged epoch can get here.
    if (epoch <= starts_.back().epoch || start <= starts_.back().start) return false;
  }
  starts_.push_back({epoch, start});
  return true;
}

std::optional<EpochStart> EpochCache::last() const {
  if (starts_.empty()) return std::nullopt;
  return starts_.back();
}

EpochEnd EpochCache::EndOf(LeaderEpoch asked, Offset log_end) const {
  const auto next =
      std::upper_bound(starts_.begin(), starts_.end(), asked,
                       [](LeaderEpoch epoch, const EpochStart& s) { return epoch < s.epoch; });
  const Offset end = next == starts_.end() ? log_end : next->start;
  if (next == starts_.begin()) return {LeaderEpoch(-1), end};
  return {std::prev(next)->epoch, end};
}

std::optional<LeaderEpoch> EpochCache::EpochOf(Offset offset) const {
  const auto next = std::upper_bound(starts_.begin(), starts_.end(), offset,
                                     [](Offset at, const EpochStart& s) { return at < s.start; });
  if (next == starts_.begin()) return std::nullopt;
  return std::prev(next)->epoch;
}

bool EpochCache::Allows(LeaderEpoch epoch, Offset first, Offset last) const {
  return EpochOf(first).value_or(epoch) <= epoch && epoch <= EpochOf(last).value_or(epoch);
}

EpochCache EpochCache::Between(Offset from, Offset end) const {
  auto first = std::ranges::upper_bound(starts_, from, {}, &EpochStart::start);
  if (first != starts_.begin()) --first;
  EpochCache part;
  part.starts_.assign(first,
                      std::ranges::lower_bound(first, starts_.end(), end, {}, &EpochStart::start));
  return part;
}

bool EpochCache::TruncateTo(Offset end) {
  const size_t before = starts_.size();
  while (!starts_.empty() && starts_.back().start >= end) starts_.pop_back();
  return starts_.size() != before;
}

bool EpochCache::TrimTo(Offset start) {
  bool changed = false;
  while (starts_.size() > 1 && starts_[1].start < start) {
    starts_.erase(starts_.begin());
    changed = true;
  }
  if (!starts_.empty() && starts_.front().start + 1 < start) {
    starts_.front().start = start - 1;
    changed = true;
  }
  return changed;
}

}  // namespace conclave::log
