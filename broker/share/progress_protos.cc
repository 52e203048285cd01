#include "broker/share/progress_protos.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::share {
namespace {

v1::ShareRange StateToProto(const StoredRange& range) {
  v1::ShareRange proto;
  proto.set_failed_deliveries(range.failed_deliveries);
  proto.set_reason(static_cast<v1::ShareRange::Reason>(range.reason));
  proto.set_retry_unix_ms(range.retry_time.unix_millis());
  proto.set_delay_ms(range.delay.milliseconds());
  proto.set_crashes(range.failures.crashes);
  proto.set_failed_by(range.failures.member.value());
  if (!range.failures.error.empty()) proto.set_error(range.failures.error);
  proto.set_holder(range.worker.value());
  proto.set_is_locked(range.is_locked);
  return proto;
}

// The limits keep all calculations with offsets and with nanoseconds from overflowing.
StoredRange RangeFromProto(int64_t first_offset, int32_t count, const v1::ShareRange& state) {
  const auto milliseconds = [](int64_t value) {
    return std::clamp<int64_t>(value, 0, INT64_MAX / 2'000'000);
  };
  const Offset first(std::clamp<int64_t>(first_offset, -1, INT64_MAX - INT32_MAX));
  return {{first, first + count},
          state.failed_deliveries(),
          static_cast<ArchiveReason>(state.reason()),
          WallTime::FromUnixMillis(milliseconds(state.retry_unix_ms())),
          Duration::Milliseconds(milliseconds(state.delay_ms())),
          {state.crashes(), MemberKey(state.failed_by()), state.error().substr(0, kMaxErrorBytes)},
          MemberKey(state.holder()),
          state.is_locked()};
}

void AddCompactRanges(const std::vector<StoredRange>& ranges, v1::SharePage& page) {
  std::map<std::string, int> indexes;
  Offset previous_end(ranges.front().offsets.begin.value() / kOffsetsPerPage * kOffsetsPerPage);
  for (const StoredRange& range : ranges) {
    v1::ShareRange state = StateToProto(range);
    const auto [index, is_new] = indexes.try_emplace(state.SerializeAsString(), page.ranges_size());
    if (is_new) *page.add_ranges() = std::move(state);
    page.add_layout(static_cast<uint32_t>(range.offsets.begin - previous_end));
    page.add_layout(static_cast<uint32_t>(range.offsets.size()));
    page.add_layout(static_cast<uint32_t>(index->second));
    previous_end = range.offsets.end;
  }
}

// A malformed layout gives one empty range, which ApplyUpdate() refuses.
std::vector<StoredRange> CompactRangesOf(const v1::SharePage& page) {
  if (page.layout_size() % 3 != 0 || page.layout_size() > 3 * kOffsetsPerPage ||
      page.number() < 0 || page.number() > INT64_MAX / 2 / kOffsetsPerPage)
    return {StoredRange()};
  std::vector<StoredRange> ranges;
  int64_t next = page.number() * kOffsetsPerPage;
  for (int i = 0; i < page.layout_size(); i += 3) {
    const int64_t count = page.layout(i + 1);
    const int64_t index = page.layout(i + 2);
    if (count > kOffsetsPerPage || index >= page.ranges_size()) return {StoredRange()};
    ranges.push_back(RangeFromProto(next + page.layout(i), static_cast<int32_t>(count),
                                    page.ranges(static_cast<int>(index))));
    next = ranges.back().offsets.end.value();
  }
  return ranges;
}

}  // namespace

v1::SharePosition ToProto(LogPosition position) {
  v1::SharePosition proto;
  proto.set_offset(position.offset.value());
  proto.set_leader_epoch(position.epoch.value());
  return proto;
}

v1::ShareTotals ToProto(const Totals& totals) {
  v1::ShareTotals proto;
  proto.set_accepted(totals.accepted);
  proto.set_dead_letters(totals.dead_letters);
  proto.set_discarded(totals.discarded);
  proto.set_deleted(totals.deleted);
  return proto;
}

v1::SharePage ToProto(int64_t page_number, const std::vector<StoredRange>& ranges) {
  v1::SharePage page;
  page.set_number(page_number);
  // A leader stores members only at the feature level that also allows the compact form.
  const auto names_member = [](const StoredRange& range) {
    return range.worker != kNoMember || range.failures.member != kNoMember;
  };
  if (std::ranges::any_of(ranges, names_member)) {
    AddCompactRanges(ranges, page);
    return page;
  }
  for (const StoredRange& range : ranges) {
    v1::ShareRange& proto = *page.add_ranges() = StateToProto(range);
    proto.set_first_offset(range.offsets.begin.value());
    proto.set_count(static_cast<int32_t>(range.offsets.size()));
  }
  return page;
}

v1::ShareProgress ToProto(const ProgressUpdate& update) {
  v1::ShareProgress proto;
  proto.set_claim(update.claim.value());
  proto.set_update_number(update.number.value());
  *proto.mutable_end() = ToProto(update.end);
  *proto.mutable_totals() = ToProto(update.totals);
  for (const auto& [number, ranges] : update.pages) *proto.add_pages() = ToProto(number, ranges);
  return proto;
}

v1::ShareProgress ToProto(const Progress& progress) {
  v1::ShareProgress proto = ToProto(ProgressUpdate{progress.claim, progress.last_update,
                                                   progress.end, progress.totals, progress.pages});
  proto.set_leader_epoch(progress.leader_epoch.value());
  return proto;
}

LogPosition FromProto(const v1::SharePosition& position) {
  return {Offset(position.offset()), LeaderEpoch(position.leader_epoch())};
}

std::vector<StoredRange> FromProto(const v1::SharePage& page) {
  if (!page.layout().empty()) return CompactRangesOf(page);
  std::vector<StoredRange> ranges;
  for (const v1::ShareRange& range : page.ranges())
    ranges.push_back(RangeFromProto(range.first_offset(), range.count(), range));
  return ranges;
}

ProgressUpdate UpdateFromProto(const v1::ShareProgress& proto) {
  const v1::ShareTotals& totals = proto.totals();
  ProgressUpdate update{
      ClaimId(proto.claim()),
      UpdateNumber(proto.update_number()),
      FromProto(proto.end()),
      {totals.accepted(), totals.dead_letters(), totals.discarded(), totals.deleted()}};
  for (const v1::SharePage& page : proto.pages()) update.pages[page.number()] = FromProto(page);
  return update;
}

Progress FromProto(const v1::ShareProgress& proto) {
  ProgressUpdate all = UpdateFromProto(proto);
  std::erase_if(all.pages, [](const auto& page) { return page.second.empty(); });
  return {all.claim,           LeaderEpoch(proto.leader_epoch()), all.number, all.end, all.totals,
          std::move(all.pages)};
}

}  // namespace conclave::share
