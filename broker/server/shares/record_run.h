#ifndef CONCLAVE_BROKER_SERVER_SHARES_RECORD_RUN_H_
#define CONCLAVE_BROKER_SERVER_SHARES_RECORD_RUN_H_

#include <cstdint>
#include <span>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/share/acquisition.h"
#include "broker/share/types.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/records.pb.h"

namespace conclave::broker {

// Consecutive offsets of a partition, in the form in which members get them: as stored batches, or
// as decoded records. One run serves many deliveries. It is immutable, so any thread may create it.
class RecordRun {
 public:
  // `batches` are whole batches from the log. The first one contains `from`.
  static RecordRun OfBatches(const Buffer& batches);
  // Decodes about `max_bytes`. Returns CORRUPT_MESSAGE if the stored bytes are damaged, and
  // OUT_OF_RESOURCES.
  static absl::StatusOr<RecordRun> OfRecords(const Buffer& batches, Offset from, size_t max_bytes);

  // The range is not empty.
  share::OffsetRange offsets() const {
    return {parts_.front().offsets.begin, parts_.back().offsets.end};
  }
  bool Contains(Offset offset) const { return offsets().begin <= offset && offset < offsets().end; }
  size_t memory_bytes() const { return bytes_ + parts_.size() * 100; }
  // If this is an error, the deliverable offsets have records that cannot be decoded.
  const absl::Status& decode_error() const { return decode_error_; }

  // Returns the argument for SharePartition::Acquire(). `max_bytes` limits only stored batches.
  std::span<const share::LogBatch> From(Offset from, int64_t max_bytes, bool at_least_one) const;
  // Return what contains the acquired records.
  Buffer BatchesOf(std::span<const share::Delivery> acquired) const;
  std::vector<const v1::Record*> RecordsOf(share::OffsetRange offsets) const;

 private:
  RecordRun() = default;
  size_t IndexOf(Offset offset) const;
  // Extends `parts_` by offsets that directly follow them.
  void AddPart(const share::LogBatch& part);

  std::vector<share::LogBatch> parts_;
  // Either one batch for each part, or one record for each deliverable offset.
  std::vector<Buffer> batches_;
  google::protobuf::RepeatedPtrField<v1::Record> records_;
  size_t bytes_ = 0;
  absl::Status decode_error_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_RECORD_RUN_H_
