#include "common/data/record/batch_reader.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/compression.h"
#include "common/data/record/varint.h"

namespace conclave {
namespace {

// Reads a key or a value. Length -1 means null; other negative lengths are malformed.
bool TakeBytes(std::string_view& in, std::optional<std::string_view>& out) {
  int32_t length = 0;
  if (!TakeVarint(in, length) || length < -1) return false;
  out.reset();
  if (length == -1) return true;
  if (static_cast<size_t>(length) > in.size()) return false;
  out = in.substr(0, static_cast<size_t>(length));
  in.remove_prefix(static_cast<size_t>(length));
  return true;
}

// Leaves `headers` empty if their `count` exceeds kMaxRecordHeaders.
bool TakeHeaders(std::string_view& in, int32_t& count, std::vector<HeaderView>& headers) {
  headers.clear();
  // A header has at least two bytes. This check prevents a large allocation for an impossible
  // count.
  if (!TakeVarint(in, count) || count < 0 || static_cast<size_t>(count) > in.size() / 2) {
    return false;
  }
  const bool is_listed = count <= kMaxRecordHeaders;
  if (is_listed) headers.reserve(static_cast<size_t>(count));
  for (int32_t i = 0; i < count; ++i) {
    std::optional<std::string_view> key;
    HeaderView header;
    if (!TakeBytes(in, key) || !key || !TakeBytes(in, header.value)) return false;
    header.key = *key;
    if (is_listed) headers.push_back(header);
  }
  return true;
}

// Returns the decompressed records in one slice.
absl::StatusOr<Slice> Records(const Buffer& batch, Compression codec, size_t limit) {
  const Buffer body = batch.Sub(kBatchHeaderBytes, batch.size() - kBatchHeaderBytes);
  if (body.empty()) return Slice();
  Slice whole =
      body.slices().size() == 1 ? body.slices().front() : Slice::FromString(body.ToString());
  if (codec == Compression::kNone) return whole;
  ASSIGN_OR_RETURN(auto unpacked, Decompress(codec, whole.view(), limit));
  return Slice::FromString(std::move(unpacked));
}

}  // namespace

absl::StatusOr<BatchReader> BatchReader::Open(const Buffer& batch, size_t max_unpacked_bytes) {
  const auto header = ParseBatchHeader(batch, 0);
  if (!header) return MakeError(v1::CORRUPT_MESSAGE, "the bytes end within a batch's header");
  RETURN_IF_ERROR(CheckBatchHeader(*header));
  if (header->size_bytes() != static_cast<int64_t>(batch.size())) {
    return MakeError(v1::CORRUPT_MESSAGE, "the batch at offset ", header->base_offset.value(),
                     " has ", header->size_bytes(), " bytes, but ", batch.size(), " were given");
  }
  if (absl::Status status = CheckCodec(*header); !status.ok()) {
    return MakeError(ErrorCodeOf(status), "the batch at offset ", header->base_offset.value(), ": ",
                     std::string(status.message()));
  }
  BatchReader reader;
  reader.header_ = *header;
  auto records = Records(batch, *header->compression(), max_unpacked_bytes);
  if (ErrorCodeOf(records.status()) == v1::MESSAGE_TOO_LARGE) {
    return MakeError(v1::MESSAGE_TOO_LARGE, "the batch at offsets ", header->base_offset.value(),
                     " to ", header->last_offset().value(),
                     " is too large to be read: ", std::string(records.status().message()));
  }
  if (ErrorCodeOf(records.status()) == v1::OUT_OF_RESOURCES) return records.status();
  if (!records.ok()) return reader.Malformed(std::string(records.status().message()));
  reader.keep_ = *std::move(records);
  reader.rest_ = reader.keep_.view();
  return reader;
}

absl::Status BatchReader::Malformed(const std::string& what) {
  failed_ = MakeError(v1::INVALID_RECORD, "the batch at offsets ", header_.base_offset.value(),
                      " to ", header_.last_offset().value(),
                      " has malformed records, which its producer sent that way: ", what,
                      ". The rest of the batch cannot be read; continue at offset ",
                      header_.next_offset().value());
  return failed_;
}

absl::StatusOr<bool> BatchReader::Next(RecordView& record) {
  if (!failed_.ok()) return failed_;
  if (read_ == header_.count) {
    if (!rest_.empty()) {
      return Malformed(absl::StrCat(rest_.size(), " bytes follow its ", read_, " records"));
    }
    return false;
  }
  int32_t length = 0;
  if (!TakeVarint(rest_, length) || length < 0 || static_cast<size_t>(length) > rest_.size()) {
    return Malformed(absl::StrCat("record ", read_, " of ", header_.count, " is cut short"));
  }
  const std::string_view body = rest_.substr(0, static_cast<size_t>(length));
  rest_.remove_prefix(static_cast<size_t>(length));
  RETURN_IF_ERROR(ReadRecord(body, record));
  ++read_;
  return true;
}

absl::Status BatchReader::ReadRecord(std::string_view body, RecordView& record) {
  const auto malformed = [&](const char* part) {
    return Malformed(absl::StrCat("record ", read_, " has no valid ", part));
  };
  if (body.empty()) return malformed("attributes");
  body.remove_prefix(1);
  int64_t timestamp_delta = 0;
  if (!TakeVarint(body, timestamp_delta) ||
      __builtin_add_overflow(header_.base_timestamp_ms, timestamp_delta, &record.timestamp_ms)) {
    return malformed("timestamp");
  }
  if (header_.is_log_append_time()) record.timestamp_ms = header_.max_timestamp_ms;
  int32_t offset_delta = 0;
  if (!TakeVarint(body, offset_delta) || offset_delta <= last_delta_ ||
      offset_delta > header_.last_offset_delta) {
    return malformed("offset");
  }
  record.offset = header_.base_offset + offset_delta;
  if (!TakeBytes(body, record.key)) return malformed("key");
  if (!TakeBytes(body, record.value)) return malformed("value");
  int32_t headers = 0;
  if (!TakeHeaders(body, headers, record.headers)) return malformed("headers");
  if (headers > kMaxRecordHeaders && !ignores_excess_headers_) {
    return Malformed(absl::StrCat("record ", read_, " has ", headers, " headers, but the limit is ",
                                  kMaxRecordHeaders));
  }
  if (!body.empty()) return malformed("end");
  last_delta_ = offset_delta;
  return absl::OkStatus();
}

}  // namespace conclave
