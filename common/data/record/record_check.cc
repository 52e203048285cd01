#include "common/data/record/record_check.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/compression.h"
#include "common/data/record/varint.h"

namespace conclave {
namespace {

// The size of the pieces in which records are decompressed. It equals the size of the lz4 blocks
// that Kafka's clients write, which avoids another copy, and fits into the processor's cache.
constexpr size_t kPieceBytes = size_t{64} << 10;

// The maximum length of a varint of 32 and of 64 bits that Kafka's clients accept.
constexpr int kVarint32Bytes = 5;
constexpr int kVarint64Bytes = 10;

// Returns the decompressed records of a batch in pieces. Each piece is valid until the next call of
// Next().
class RecordPieces {
 public:
  // `batch` must outlive this object.
  RecordPieces(const Buffer& batch, size_t limit) : slices_(batch.slices()), limit_(limit) {}

  // Must be called once, before Next().
  absl::Status Open(Compression codec) {
    codec_ = codec;
    SkipHeader();
    if (codec == Compression::kNone) return absl::OkStatus();
    ASSIGN_OR_RETURN(auto decompressor, Decompressor::Create(codec, limit_));
    decompressor_ = std::move(decompressor);
    buffer_ = std::make_unique_for_overwrite<char[]>(kPieceBytes);
    return absl::OkStatus();
  }

  // Returns the next piece, or an empty one at the end.
  absl::StatusOr<std::string_view> Next() {
    if (decompressor_ == nullptr) {
      NextSlice();
      return std::exchange(slice_, std::string_view());
    }
    for (;;) {
      NextSlice();
      if (slice_.empty() && decompressor_->at_frame_end()) return std::string_view();
      const size_t left = slice_.size();
      ASSIGN_OR_RETURN(const auto written, decompressor_->Step(slice_, buffer_.get(), kPieceBytes));
      decompressed_ += written;
      if (decompressed_ > limit_) return DecompressesToTooMuch(codec_, limit_);
      if (written > 0) return std::string_view(buffer_.get(), written);
      if (left == 0 && decompressor_->at_frame_end()) return std::string_view();
      if (slice_.size() == left) return IncompleteFrame(codec_);
    }
  }

 private:
  void SkipHeader() {
    size_t header = kBatchHeaderBytes;
    while (header > 0) {
      NextSlice();
      const size_t skipped = std::min(header, slice_.size());
      slice_.remove_prefix(skipped);
      header -= skipped;
    }
  }

  // Selects the next slice that is not empty when the current one has been used up.
  void NextSlice() {
    while (slice_.empty() && next_slice_ < slices_.size()) slice_ = slices_[next_slice_++].view();
  }

  const std::vector<Slice>& slices_;
  const size_t limit_;
  Compression codec_ = Compression::kNone;
  size_t next_slice_ = 0;
  // The unread part of the current slice.
  std::string_view slice_;
  std::unique_ptr<Decompressor> decompressor_;
  std::unique_ptr<char[]> buffer_;
  size_t decompressed_ = 0;
};

// Reads the bits of a zigzag varint. Returns false if `bytes` ends within it, or if it has more
// than `max_bytes` bytes.
template <class Bytes>
bool ReadBits(Bytes& bytes, int max_bytes, uint64_t& bits) {
  uint8_t byte = 0;
  if (!bytes.Next(byte)) return false;
  bits = byte & 0x7F;
  // Most numbers in a record need only one byte.
  for (int i = 1; byte >= 0x80; ++i) {
    if (i == max_bytes || !bytes.Next(byte)) return false;
    // The tenth byte may contain only the 64th bit.
    if (i == kVarint64Bytes - 1 && byte > 1) return false;
    bits |= static_cast<uint64_t>(byte & 0x7F) << (7 * i);
  }
  return true;
}

template <class Bytes>
bool Read(Bytes& bytes, int32_t& value) {
  uint64_t bits = 0;
  if (!ReadBits(bytes, kVarint32Bytes, bits) || bits > std::numeric_limits<uint32_t>::max()) {
    return false;
  }
  value = static_cast<int32_t>(UnZigZag(bits));
  return true;
}

template <class Bytes>
bool Read(Bytes& bytes, int64_t& value) {
  uint64_t bits = 0;
  if (!ReadBits(bytes, kVarint64Bytes, bits)) return false;
  value = UnZigZag(bits);
  return true;
}

// The bytes of a record that lies completely in one piece. Almost all records do.
class WholeRecord {
 public:
  WholeRecord(const char* begin, int32_t length) : at_(begin), end_(begin + length) {}

  int64_t left() const { return end_ - at_; }
  bool Next(uint8_t& byte) {
    if (at_ == end_) return false;
    byte = static_cast<uint8_t>(*at_++);
    return true;
  }
  // `count` must not exceed left().
  bool Skip(int64_t count) {
    at_ += count;
    return true;
  }

 private:
  const char* at_;
  const char* const end_;
};

// Reads the bytes of records that may continue in the next piece.
class RecordBytes {
 public:
  explicit RecordBytes(RecordPieces& pieces) : pieces_(pieces) {}

  // The error that ended the data early; OK if there was none.
  const absl::Status& status() const { return status_; }

  // Returns true if no byte is left.
  bool AtEnd() { return at_ == end_ && !NextPiece(); }

  // Starts a record of `length` bytes at the current position. left() returns how many of them are
  // left.
  void BeginRecord(int32_t length) { record_end_ = position() + length; }
  // Returns how many bytes of the record are left. The result is negative if more bytes than the
  // length of the record have been read.
  int64_t left() const { return record_end_ - position(); }

  bool Next(uint8_t& byte) {
    if (AtEnd()) return false;
    byte = static_cast<uint8_t>(*at_++);
    return true;
  }

  // Skips `count` bytes. Returns false if the data ends before that.
  bool Skip(int64_t count) {
    while (count > end_ - at_) {
      count -= end_ - at_;
      at_ = end_;
      if (!NextPiece()) return false;
    }
    at_ += count;
    return true;
  }

  // If the next `length` bytes lie completely in the current piece, returns them and continues
  // after them.
  std::optional<WholeRecord> TakeWhole(int32_t length) {
    if (length > end_ - at_) return std::nullopt;
    at_ += length;
    return WholeRecord(at_ - length, length);
  }

 private:
  // The number of bytes that have been read or skipped.
  int64_t position() const { return piece_end_ - (end_ - at_); }

  bool NextPiece() {
    if (!status_.ok()) return false;
    const auto piece = pieces_.Next();
    status_ = piece.status();
    if (!piece.ok() || piece->empty()) return false;
    at_ = piece->data();
    end_ = at_ + piece->size();
    piece_end_ += static_cast<int64_t>(piece->size());
    return true;
  }

  RecordPieces& pieces_;
  const char* at_ = nullptr;
  const char* end_ = nullptr;
  // The position of `end_`, and the position at which the record ends.
  int64_t piece_end_ = 0;
  int64_t record_end_ = 0;
  absl::Status status_;
};

// Skips a key or a value and stores its length in `length`. Length -1 means null.
template <class Bytes>
bool SkipBytes(Bytes& record, bool may_be_null, int32_t& length) {
  if (!Read(record, length)) return false;
  if (length < 0) return may_be_null && length == -1;
  return length <= record.left() && record.Skip(length);
}

template <class Bytes>
bool SkipHeaders(Bytes& record, int32_t count) {
  // A header has at least two bytes, so a greater count is impossible.
  if (count < 0 || count > record.left() / 2) return false;
  for (; count > 0; --count) {
    int32_t length = 0;
    if (!SkipBytes(record, /*may_be_null=*/false, length)) return false;
    if (!SkipBytes(record, /*may_be_null=*/true, length)) return false;
  }
  return true;
}

// Checks one record without its length. Its offset delta must equal `index`. Adds the record
// to `summary`. Returns the name of the first malformed part, or nullptr if the record is well
// formed.
template <class Bytes>
const char* CheckRecord(Bytes& record, int32_t index, int64_t base_timestamp_ms,
                        RecordSummary& summary) {
  // The format does not define any record attributes yet, and Kafka's brokers ignore them.
  uint8_t attributes = 0;
  if (!record.Next(attributes)) return "attributes";
  int64_t delta = 0;
  int64_t timestamp = 0;
  if (!Read(record, delta) || __builtin_add_overflow(base_timestamp_ms, delta, &timestamp)) {
    return "timestamp";
  }
  if (timestamp != kNoTimestamp) {
    summary.min_timestamp_ms = std::min(summary.min_timestamp_ms, timestamp);
    summary.max_timestamp_ms = std::max(summary.max_timestamp_ms, timestamp);
  }
  int32_t offset_delta = 0;
  if (!Read(record, offset_delta) || offset_delta != index) return "offset";
  int32_t length = 0;
  if (!SkipBytes(record, /*may_be_null=*/true, length)) return "key";
  if (length < 0 && !summary.first_without_key) summary.first_without_key = index;
  if (!SkipBytes(record, /*may_be_null=*/true, length)) return "value";
  int32_t headers = 0;
  if (!Read(record, headers) || !SkipHeaders(record, headers)) return "headers";
  static_assert(kMaxRecordHeaders == 100'000);
  if (headers > kMaxRecordHeaders) return "number of headers; the limit is 100000";
  return record.left() == 0 ? nullptr : "end";
}

// Reads the length of the next record and checks the record like CheckRecord().
const char* CheckNext(RecordBytes& bytes, int32_t index, int64_t base_timestamp_ms,
                      RecordSummary& summary) {
  int32_t length = 0;
  if (!Read(bytes, length) || length < 0) return "length";
  if (length == 0) return "attributes";
  if (auto whole = bytes.TakeWhole(length)) {
    return CheckRecord(*whole, index, base_timestamp_ms, summary);
  }
  bytes.BeginRecord(length);
  return CheckRecord(bytes, index, base_timestamp_ms, summary);
}

absl::Status Malformed(const std::string& what) {
  return MakeError(v1::INVALID_RECORD, "the records of the batch are malformed: ", what,
                   ". The batch was not stored. Check the client library of the producer");
}

}  // namespace

absl::StatusOr<RecordSummary> CheckRecords(const Buffer& batch, const BatchHeader& header,
                                           size_t max_unpacked_bytes) {
  RecordPieces pieces(batch, max_unpacked_bytes);
  RETURN_IF_ERROR(pieces.Open(*header.compression()));
  RecordBytes bytes(pieces);
  // If decompression has failed, its error explains more than the incomplete record.
  const auto failed = [&](const std::string& what) {
    if (bytes.status().ok()) return Malformed(what);
    if (ErrorCodeOf(bytes.status()) != v1::INVALID_RECORD) return bytes.status();
    return Malformed(std::string(bytes.status().message()));
  };
  RecordSummary summary;
  for (int32_t i = 0; i < header.count; ++i) {
    if (const char* part = CheckNext(bytes, i, header.base_timestamp_ms, summary)) {
      return failed(absl::StrCat("record ", i, " of ", header.count, " has no valid ", part));
    }
  }
  if (!bytes.AtEnd()) {
    return failed(absl::StrCat("there are more bytes after its ", header.count, " records"));
  }
  if (!bytes.status().ok()) return failed("");
  return summary;
}

}  // namespace conclave
