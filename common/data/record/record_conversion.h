#ifndef CONCLAVE_COMMON_DATA_RECORD_RECORD_CONVERSION_H_
#define CONCLAVE_COMMON_DATA_RECORD_RECORD_CONVERSION_H_

#include <cstddef>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"
#include "conclave/v1/records.pb.h"
#include "google/protobuf/repeated_ptr_field.h"

// Conversions between record batches and the plain records of records.proto, for clients that do
// not build batches themselves.
namespace conclave {

// Builds one batch of all records. Records without a timestamp get `now`. Returns INVALID_RECORD if
// there are no records, and INVALID_TIMESTAMP if a timestamp is below -1.
absl::StatusOr<Buffer> BatchFromRecords(
    const google::protobuf::RepeatedPtrField<v1::Record>& records, WallTime now,
    Compression codec = Compression::kNone);

// Does the same with a builder that the caller has prepared, for example with SetProducer().
absl::StatusOr<Buffer> BatchFromRecords(
    const google::protobuf::RepeatedPtrField<v1::Record>& records, WallTime now,
    BatchBuilder& builder);

// Appends the records of a batch with an offset of at least `from` to `out`. If a record is
// malformed, `out` gets the records before it, and the function returns the error of BatchReader.
//
// Header keys are protobuf strings, which must be UTF-8. Each byte that is not valid becomes
// a question mark.
absl::Status AppendRecords(const Buffer& batch, Offset from,
                           google::protobuf::RepeatedPtrField<v1::Record>& out);

// Limits for AppendRecordsWithin().
struct RecordLimits {
  // The maximum total size of the appended records. Each record and each of its headers counts
  // kRecordWeight bytes in addition to its own size. With `at_least_one`, the first record is
  // appended even if it is larger.
  size_t max_bytes = 0;
  bool at_least_one = true;
  // The maximum size of the batch after decompression.
  size_t max_unpacked_bytes = 0;
};
// The approximate memory that a v1::Record needs in addition to its data.
inline constexpr size_t kRecordWeight = 100;

struct AppendedRecords {
  // The offset at which reading should continue: after the last appended record (`from` if there is
  // none), or after the batch if it has been read completely or is malformed.
  Offset next;
  // The total size of the appended records, counted like RecordLimits::max_bytes.
  size_t bytes = 0;
  // The size of the batch after decompression; max_unpacked_bytes if the batch cannot be opened.
  size_t unpacked_bytes = 0;
  // The error from reading the batch, or OK. MESSAGE_TOO_LARGE means that the batch exceeds
  // max_unpacked_bytes; no record was appended.
  absl::Status status;
};

// Appends the records of a batch from offset `from` to `out`, and stops before the first record
// that exceeds `limits`. Appends nothing for a transaction marker.
AppendedRecords AppendRecordsWithin(const RecordLimits& limits, const Buffer& batch, Offset from,
                                    google::protobuf::RepeatedPtrField<v1::Record>& out);

void FillRecord(const RecordView& view, v1::Record& out);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_RECORD_CONVERSION_H_
