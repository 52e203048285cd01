#include "broker/log/derived/transaction_index.h"

#include <algorithm>
#include <utility>

#include "common/data/record/transaction_marker.h"

namespace conclave::log {
namespace {

// Limits the memory while a whole log is replayed. Far fewer markers can be uncommitted, because
// each producer waits for its marker.
constexpr size_t kMaxMarkers = 200'000;

}  // namespace

TransactionIndex::TransactionIndex(Contents contents) : contents_(std::move(contents)) {
  for (const auto& [producer, open] : contents_.open) first_offsets_.insert(open.first_offset);
}

const TransactionIndex::Open* TransactionIndex::FindOpen(ProducerId producer) const {
  const auto found = contents_.open.find(producer);
  return found == contents_.open.end() ? nullptr : &found->second;
}

void TransactionIndex::AddBatch(const BatchHeader& header) {
  if (!header.is_transactional()) return;
  if (const auto marker = MarkerOf(header))
    return End(header.producer_id, header.base_offset, marker->is_commit);
  if (header.is_control()) return;
  const auto [entry, is_new] =
      contents_.open.try_emplace(header.producer_id, Open{header.base_offset, {}});
  entry->second.epoch = header.producer_epoch;
  if (is_new) first_offsets_.insert(header.base_offset);
}

void TransactionIndex::End(ProducerId producer, Offset marker, bool is_commit) {
  contents_.markers.push_back({marker, FirstOpen(marker)});
  if (contents_.markers.size() > kMaxMarkers) contents_.markers.pop_front();
  const auto ended = contents_.open.extract(producer);
  if (ended.empty()) return;
  const Offset first = ended.mapped().first_offset;
  first_offsets_.erase(first);
  if (!is_commit) contents_.aborted.push_back({producer, first, marker, FirstOpen(marker + 1)});
}

bool TransactionIndex::TruncateTo(Offset end) {
  std::erase_if(contents_.open,
                [end](const auto& entry) { return entry.second.first_offset >= end; });
  first_offsets_.erase(first_offsets_.lower_bound(end), first_offsets_.end());
  return !contents_.markers.empty() && contents_.markers.back().offset >= end;
}

void TransactionIndex::ForgetAborted(Offset offset) {
  std::deque<Aborted>& aborted = contents_.aborted;
  while (!aborted.empty() && aborted.front().marker < offset) aborted.pop_front();
}

void TransactionIndex::MarkCommitted(Offset offset) {
  std::deque<Marker>& markers = contents_.markers;
  while (markers.size() > kRecentMarkers && markers[kRecentMarkers].offset < offset)
    markers.pop_front();
}

Offset TransactionIndex::FirstOpen(Offset limit) const {
  return first_offsets_.empty() ? limit : std::min(*first_offsets_.begin(), limit);
}

auto TransactionIndex::FirstMarkerFrom(Offset offset) const -> std::deque<Marker>::const_iterator {
  return std::ranges::lower_bound(contents_.markers, offset, {}, &Marker::offset);
}

Offset TransactionIndex::LastStableOffset(Offset high_watermark) const {
  const auto uncommitted = FirstMarkerFrom(high_watermark);
  if (uncommitted == contents_.markers.end()) return FirstOpen(high_watermark);
  return std::min(uncommitted->stable_before, high_watermark);
}

AbortedTransactions TransactionIndex::AbortedIn(Offset from, Offset& limit, size_t max_count,
                                                Offset compacted_end) const {
  AbortedTransactions found;
  size_t count = 0;
  auto it = std::ranges::lower_bound(contents_.aborted, from, {}, &Aborted::marker);
  for (; it != contents_.aborted.end(); ++it) {
    if (it->first_offset < limit) found.Add(it->producer, it->first_offset, it->marker);
    // A read returns only whole batches. Compaction may have merged batches across any other
    // offset, even across the first one of a transaction.
    if (++count >= max_count && it->marker >= compacted_end)
      limit = std::min(limit, it->marker + 1);
    if (it->stable_after >= limit) break;
  }
  return found;
}

std::vector<Offset> TransactionIndex::RecentMarkers(Offset end) const {
  const auto last = FirstMarkerFrom(end);
  std::vector<Offset> offsets;
  const auto count = std::min<std::ptrdiff_t>(last - contents_.markers.begin(), kRecentMarkers);
  for (auto it = last - count; it != last; ++it) offsets.push_back(it->offset);
  return offsets;
}

}  // namespace conclave::log
