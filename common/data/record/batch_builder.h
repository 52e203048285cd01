#ifndef CONCLAVE_COMMON_DATA_RECORD_BATCH_BUILDER_H_
#define CONCLAVE_COMMON_DATA_RECORD_BATCH_BUILDER_H_

#include <cstddef>
#include <cstdint>
#include <memory>

#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave {

// Builds one record batch. The offsets of the records start at 0; the broker sets the base offset
// later. Records are encoded directly into the batch. They are copied again only for compression,
// or if the memory must grow. Use one builder for each batch. Not thread-safe.
class BatchBuilder {
 public:
  explicit BatchBuilder(Compression codec = Compression::kNone);

  // Allocates memory for a batch of `bytes` bytes.
  void Reserve(size_t bytes) {
    if (bytes > capacity_) Grow(bytes);
  }

  // Adds a copy of the record. `record.offset` is ignored. Timestamps need not be in order.
  void Add(const RecordView& record);

  int32_t count() const { return header_.count; }
  // The size of the batch, without compression, if it were finished now.
  size_t uncompressed_bytes() const { return size_; }
  // Returns an upper limit for the number of bytes that Add(record) would add to the batch.
  static size_t RecordBytesAtMost(const RecordView& record);

  // Sets the fields for idempotent producers (KIP-98). May be called at any time before Finish(). A
  // producer that retries a batch must use the same values again.
  void SetProducer(ProducerId id, ProducerEpoch epoch, int32_t base_sequence);
  // Marks the batch as a part of the producer's transaction.
  void SetTransactional() { header_.attributes |= kTransactionalAttribute; }

  // Returns the batch. At least one record must have been added. The builder must not be used
  // afterwards.
  absl::StatusOr<Buffer> Finish();

 private:
  void Grow(size_t capacity);
  void WriteHeader(char* batch, size_t size);

  BatchHeader header_;
  const Compression codec_;
  // The buffer of the batch. A std::string would be slower, because it fills new memory with zeros.
  std::shared_ptr<char[]> bytes_;
  size_t size_ = kBatchHeaderBytes;
  size_t capacity_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_BATCH_BUILDER_H_
