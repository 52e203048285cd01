#ifndef CONCLAVE_COMMON_DATA_RECORD_BATCH_READER_H_
#define CONCLAVE_COMMON_DATA_RECORD_BATCH_READER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave {

// Reads the records of one batch in order. Uncompressed records in a single slice are not copied;
// all others are copied or decompressed once. The returned views are valid for as long as the
// reader exists. The reader can be moved but not copied. Not thread-safe.
//
// If the CRC of a batch is correct but a record is malformed, the producer sent it that way. Open()
// or Next() then returns INVALID_RECORD. Open() returns UNSUPPORTED_COMPRESSION_TYPE for an
// unsupported codec, and MESSAGE_TOO_LARGE if the decompressed records exceed the limit. The caller
// should report the error and continue after the batch, because the rest of it cannot be read.
class BatchReader {
 public:
  // Opens a batch. Any bytes are safe, but the CRC is not checked. Returns CORRUPT_MESSAGE if the
  // header is invalid or the size of `batch` does not match it.
  static absl::StatusOr<BatchReader> Open(const Buffer& batch,
                                          size_t max_unpacked_bytes = kMaxUnpackedBytes);

  BatchReader(BatchReader&&) = default;
  BatchReader& operator=(BatchReader&&) = default;

  const BatchHeader& header() const { return header_; }
  // Returns the size of all records after decompression.
  size_t unpacked_bytes() const { return keep_.size(); }
  // Returns the decompressed bytes of the records that Next() has not returned yet.
  std::string_view unread_bytes() const { return rest_; }

  // Makes Next() drop the headers of a record that has more than kMaxRecordHeaders, instead of
  // failing. Version 0.2.0 has stored such records.
  void IgnoreExcessHeaders() { ignores_excess_headers_ = true; }

  // Reads the next record into `record` and returns true. Returns false after the last record.
  // After an error, every further call returns the same error.
  absl::StatusOr<bool> Next(RecordView& record);

 private:
  BatchReader() = default;

  absl::Status Malformed(const std::string& what);
  absl::Status ReadRecord(std::string_view body, RecordView& record);

  BatchHeader header_;
  // Owns the memory of the returned views: the slice of the batch, or its copied or decompressed
  // records.
  Slice keep_;
  std::string_view rest_;
  int32_t read_ = 0;
  int32_t last_delta_ = -1;
  bool ignores_excess_headers_ = false;
  absl::Status failed_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_BATCH_READER_H_
