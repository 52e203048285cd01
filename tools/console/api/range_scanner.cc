#include "tools/console/api/range_scanner.h"

#include <algorithm>
#include <deque>
#include <optional>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_reader.h"

namespace conclave::tools::console {

namespace {

// A window must not grow without a limit in a part of the log that compaction has emptied.
constexpr int64_t kMaxWindow = int64_t{1} << 40;
// The decoder needs less than a second for this number of ordinary records.
constexpr int64_t kDecodedRecordsOfStep = 10'000;

// Returns true if it has shortened the JSON.
bool CopyDecoded(const schemas::DecodedPart& part, size_t limit, v1::console::DecodedPart& copy) {
  copy.set_schema_id(part.schema_id);
  copy.set_problem(std::string(part.status.message()));
  copy.set_format(part.format);
  copy.set_json(part.json.substr(0, limit));
  return part.json.size() > limit;
}

// Returns the error because of which a filter may have missed the record, or OK. A binary key can
// look as if it had a schema id, so its own faults do not count.
absl::Status SearchProblem(const schemas::DecodedRecord& decoded) {
  if (decoded.value && !decoded.value->status.ok()) return decoded.value->status;
  if (decoded.key && !schemas::IsFaultOfRecord(decoded.key->status)) return decoded.key->status;
  return absl::OkStatus();
}

v1::console::FoundRecord Shorten(const RecordView& view, const schemas::DecodedRecord& decoded,
                                 size_t limit) {
  v1::console::FoundRecord found;
  if (decoded.key && CopyDecoded(*decoded.key, limit, *found.mutable_decoded_key()))
    found.set_is_shortened(true);
  if (decoded.value && CopyDecoded(*decoded.value, limit, *found.mutable_decoded_value()))
    found.set_is_shortened(true);
  const auto cut = [&](std::string_view bytes, size_t size) {
    if (bytes.size() > size) found.set_is_shortened(true);
    return std::string(bytes.substr(0, size));
  };
  v1::Record& record = *found.mutable_record();
  record.set_offset(view.offset.value());
  record.set_timestamp_ms(view.timestamp_ms);
  if (view.key) record.set_key(cut(*view.key, limit));
  if (view.value) record.set_value(cut(*view.value, limit));
  found.set_value_bytes(view.value ? std::ssize(*view.value) : 0);
  // An empty header costs something, too.
  constexpr size_t kHeaderOverhead = 32;
  size_t used = 0;
  for (const HeaderView& header : view.headers) {
    if (used >= limit) {
      found.set_is_shortened(true);
      break;
    }
    v1::RecordHeader& added = *record.add_headers();
    added.set_key(ToValidUtf8(cut(header.key, limit - used)));
    if (header.value) added.set_value(cut(*header.value, limit - used));
    used += kHeaderOverhead + added.key().size() + added.value().size();
  }
  return found;
}

}  // namespace

// The state while one range is scanned.
struct RangeScanner::Pass {
  v1::console::RangeResult result;
  // The first offset that has not been scanned.
  int64_t next = 0;
  size_t scanned_bytes = 0;
  // The matches in the order of their offsets. A backward step keeps only the last ones.
  std::deque<v1::console::FoundRecord> matches = {};
  bool is_full = false;
  bool has_schemas = false;
  bool is_out_of_time = false;
  std::optional<int64_t> first_timestamp = {};
  std::optional<int64_t> last_timestamp = {};
};

RangeScanner::RangeScanner(const v1::console::ReadRecordsRequest& request,
                           schemas::RecordDecoder* decoder, const Clock& clock)
    : request_(request), decoder_(decoder), clock_(clock) {
  if (!request.key().empty()) filter_.RequireKey(request.key());
  if (!request.header().empty()) filter_.RequireHeader(request.header());
  if (!request.field().empty()) filter_.RequireField(request.field());
  filter_.RequireText(request.contains());
}

int64_t RangeScanner::FetchOffset(const v1::console::OffsetRange& range) const {
  if (!request_.backward()) return range.begin();
  return std::max(range.begin(), range.end() - std::clamp<int64_t>(range.window(), 1, kMaxWindow));
}

int32_t RangeScanner::FetchBytes() const {
  return std::max(1, request_.max_fetch_bytes() / std::max(1, request_.ranges_size()));
}

v1::console::RangeResult RangeScanner::Scan(const v1::console::OffsetRange& range,
                                            const Buffer& batches, int64_t next_offset) {
  Pass pass{.result = {}, .next = FetchOffset(range)};
  *pass.result.mutable_rest() = range;
  const auto run = CheckBatchRun(batches);
  if (!run.ok()) {
    *pass.result.mutable_error() = ErrorFromStatus(run.status());
    return pass.result;
  }
  // The first batch may begin before the window. Its records are needed next anyway. But a step
  // that decodes them must be able to shrink to one record.
  const int64_t earliest = decoder_ == nullptr || !request_.backward()
                               ? range.begin()
                               : std::max(range.begin(), pass.next - (range.end() - pass.next - 1));
  if (!run->empty())
    pass.next = std::clamp(run->front().header.base_offset.value(), earliest, pass.next);
  const int64_t fetched_from = pass.next;
  bool has_scanned_all = true;
  for (const PlacedBatch& placed : *run) {
    if (pass.next >= range.end() || unpacked_bytes_ >= kMaxUnpackedBytesOfStep ||
        (pass.is_full && !request_.backward())) {
      has_scanned_all = false;
      break;
    }
    // No batch has the offsets before this one.
    pass.next = std::max(pass.next, placed.header.base_offset.value());
    if (pass.next >= range.end()) break;
    const auto size = static_cast<size_t>(placed.header.size_bytes());
    if (!placed.header.is_control()) ScanBatch(batches.Sub(placed.position, size), pass);
    pass.scanned_bytes += size;
    if (pass.is_out_of_time) break;
    if (request_.backward() || !pass.is_full) pass.next = placed.header.next_offset().value();
  }
  if (has_scanned_all && !pass.is_out_of_time && (request_.backward() || !pass.is_full))
    pass.next = std::max(pass.next, next_offset);
  if (request_.backward()) {
    FinishBackward(fetched_from, pass);
  } else {
    pass.result.mutable_rest()->set_begin(std::min(pass.next, range.end()));
    if (pass.last_timestamp) pass.result.set_reached_timestamp_ms(*pass.last_timestamp);
    for (auto& match : pass.matches) *pass.result.add_records() = std::move(match);
  }
  return std::move(pass.result);
}

void RangeScanner::ScanBatch(const Buffer& batch, Pass& pass) {
  auto reader = BatchReader::Open(batch, kMaxUnpackedBytesOfStep);
  unpacked_bytes_ += reader.ok() ? reader->unpacked_bytes() : kMaxUnpackedBytesOfStep / 4;
  RecordView record;
  absl::StatusOr<bool> has_record = reader.ok() ? reader->Next(record) : reader.status();
  for (; has_record.ok() && *has_record; has_record = reader->Next(record)) {
    const int64_t offset = record.offset.value();
    if (offset >= pass.result.rest().end() || (pass.is_full && !request_.backward())) return;
    if (offset < pass.next) continue;
    pass.is_out_of_time = !HasTimeForRecord();
    if (pass.is_out_of_time) return;
    AddRecord(record, pass);
  }
  if (!has_record.ok()) {
    pass.result.set_unreadable(absl::StrCat(
        "Partition ", pass.result.rest().partition(), " has a batch at offset ", pass.next,
        " that the console cannot read: ", has_record.status().message(), "."));
  }
}

bool RangeScanner::HasTimeForRecord() {
  if (decoder_ == nullptr) return true;
  const MonotonicTime now = clock_.Now();
  if (!decoding_deadline_) decoding_deadline_ = now + kDecodingTimeOfStep;
  return now < *decoding_deadline_;
}

void RangeScanner::AddRecord(const RecordView& record, Pass& pass) {
  pass.next = record.offset.value() + 1;
  pass.last_timestamp = record.timestamp_ms;
  if (!pass.first_timestamp) pass.first_timestamp = record.timestamp_ms;
  if (!filter_.MatchesHeaders(record)) return;
  const auto decoded = decoder_ != nullptr ? decoder_->Decode(record) : schemas::DecodedRecord();
  if (decoded.key || decoded.value) pass.has_schemas = true;
  if (!decoded.Matches(filter_, record)) {
    if (const absl::Status problem = SearchProblem(decoded); !problem.ok()) {
      pass.result.set_unreadable(absl::StrCat(
          "The console could not search offset ", record.offset.value(), " of partition ",
          pass.result.rest().partition(), ": ", problem.message(), "."));
    }
    return;
  }
  if (pass.is_full) pass.matches.pop_front();
  pass.matches.push_back(Shorten(record, decoded, static_cast<size_t>(request_.max_field_bytes())));
  pass.is_full = std::ssize(pass.matches) >= request_.max_records();
}

int64_t RangeScanner::NextWindow(int64_t fetched_from, int64_t scanned, const Pass& pass) const {
  // The next window should fill most of a fetch, if its records are like these.
  const auto offsets = static_cast<double>(pass.next - fetched_from);
  const double fitting = pass.scanned_bytes == 0 ? 4.0 * static_cast<double>(scanned)
                                                 : 0.7 * FetchBytes() * offsets /
                                                       static_cast<double>(pass.scanned_bytes);
  const auto window =
      static_cast<int64_t>(std::clamp(fitting, 1.0, static_cast<double>(kMaxWindow)));
  if (!pass.has_schemas) return window;
  // The window should also be small enough to be decoded within the time limit of a step.
  return std::min({window, 4 * scanned, kDecodedRecordsOfStep / request_.ranges_size()});
}

void RangeScanner::FinishBackward(int64_t fetched_from, Pass& pass) const {
  v1::console::OffsetRange& rest = *pass.result.mutable_rest();
  const int64_t scanned = std::min(pass.next, rest.end()) - fetched_from;
  if (scanned <= 0) return;
  const int64_t window = NextWindow(fetched_from, scanned, pass);
  if (pass.next < rest.end()) {
    // One large batch says little about the others, so the window shrinks by a limited factor.
    const int64_t missed = rest.end() - FetchOffset(rest);
    const int64_t smaller =
        std::min(rest.end() - pass.next, std::clamp(window, missed / 16, missed / 2));
    rest.set_window(std::max<int64_t>(1, smaller));
    pass.result.clear_unreadable();
    return;
  }
  const v1::Record* oldest = pass.is_full ? &pass.matches.front().record() : nullptr;
  // After a full step, a window of the same size has enough matches again.
  rest.set_window(oldest != nullptr ? std::min(window, rest.end() - oldest->offset()) : window);
  rest.set_end(oldest != nullptr ? oldest->offset() : fetched_from);
  if (pass.first_timestamp)
    pass.result.set_reached_timestamp_ms(oldest != nullptr ? oldest->timestamp_ms()
                                                           : *pass.first_timestamp);
  for (auto match = pass.matches.rbegin(); match != pass.matches.rend(); ++match)
    *pass.result.add_records() = std::move(*match);
}

}  // namespace conclave::tools::console
