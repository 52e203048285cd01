#include "broker/share/progress_protos.h"

#include <algorithm>
#include <utility>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::share {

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
  for (const StoredRange& range : ranges) {
    v1::ShareRange& proto = *page.add_ranges();
    proto.set_first_offset(range.offsets.begin.value());
    proto.set_count(static_cast<int32_t>(range.offsets.size()));
    proto.set_failed_deliveries(range.failed_deliveries);
    proto.set_reason(static_cast<v1::ShareRange::Reason>(range.reason));
    proto.set_retry_unix_ms(range.retry_time.unix_millis());
    proto.set_delay_ms(range.delay.milliseconds());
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
  // The limits keep all calculations with offsets and with nanoseconds from overflowing.
  const auto milliseconds = [](int64_t value) {
    return std::clamp<int64_t>(value, 0, INT64_MAX / 2'000'000);
  };
  std::vector<StoredRange> ranges;
  for (const v1::ShareRange& range : page.ranges()) {
    const Offset first(std::clamp<int64_t>(range.first_offset(), -1, INT64_MAX - INT32_MAX));
    ranges.push_back({{first, first + range.count()},
                      range.failed_deliveries(),
                      static_cast<ArchiveReason>(range.reason()),
                      WallTime::FromUnixMillis(milliseconds(range.retry_unix_ms())),
                      Duration::Milliseconds(milliseconds(range.delay_ms()))});
  }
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
