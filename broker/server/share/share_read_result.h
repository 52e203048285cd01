#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_RESULT_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_RESULT_H_

#include <cstdint>
#include <span>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/share/record_acquisition.h"
#include "broker/share/types.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/records.pb.h"

namespace conclave::broker {

// Consecutive offsets of a partition, in the form in which members get them: as stored batches, or
// as decoded records. One result serves many deliveries. It is immutable, so any thread may create
// it.
class ShareReadResult {
 public:
  // Creates a result from whole batches of the log, without decoding them.
  static ShareReadResult OfBatches(const Buffer& batches);
  // Creates a result by decoding about `max_bytes` of records, from offset `from` on. Returns
  // CORRUPT_MESSAGE if the stored bytes are damaged. May also return OUT_OF_RESOURCES.
  static absl::StatusOr<ShareReadResult> OfRecords(const Buffer& batches, Offset from,
                                                   size_t max_bytes);

  // Returns the offsets that this result covers; at least one.
  share::OffsetRange offsets() const {
    return {parts_.front().offsets.begin, parts_.back().offsets.end};
  }
  bool Contains(Offset offset) const { return offsets().begin <= offset && offset < offsets().end; }
  size_t memory_bytes() const { return bytes_ + parts_.size() * 100; }
  // Returns the reason why the records of this result cannot be decoded, or OK.
  const absl::Status& decode_error() const { return decode_error_; }

  // Returns the batches from offset `from` on, for SharePartition::Acquire(). `max_bytes` is
  // ignored if this result holds decoded records.
  std::span<const share::LogBatch> From(Offset from, int64_t max_bytes, bool at_least_one) const;
  // Returns the stored batches that contain the acquired records.
  Buffer BatchesOf(std::span<const share::Delivery> acquired) const;
  std::vector<const v1::Record*> RecordsOf(share::OffsetRange offsets) const;

 private:
  ShareReadResult() = default;
  size_t IndexOf(Offset offset) const;
  // Appends `part`, which must begin at the offset where `parts_` ends.
  void AddPart(const share::LogBatch& part);

  std::vector<share::LogBatch> parts_;
  // One stored batch for each element of `parts_`. A decoded result uses `records_` instead, with
  // one record for each deliverable offset.
  std::vector<Buffer> batches_;
  google::protobuf::RepeatedPtrField<v1::Record> records_;
  size_t bytes_ = 0;
  absl::Status decode_error_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_READ_RESULT_H_
