#ifndef CONCLAVE_CLIENT_PRODUCER_BATCH_LANE_H_
#define CONCLAVE_CLIENT_PRODUCER_BATCH_LANE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "absl/functional/function_ref.h"
#include "client/producer/produce_batch.h"
#include "client/producer/producer_record.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave::client {

// The records of one partition that have not been sent yet, in batches. New records go to the last
// batch. Not thread-safe.
class BatchLane {
 public:
  struct Options {
    size_t batch_bytes = size_t{512} << 10;
    Compression codec = Compression::kNone;
    Duration linger;
    Duration delivery_timeout = Duration::Seconds(120);
  };

  // Adds a record. Returns true if the record started a new batch. `sent_at` returns the time of
  // the call of Producer::Send(). It is called only for a new batch, whose delivery timeout starts
  // at that time. A batch keeps the `generation` of its first record; see
  // RecordAccumulator::NextGeneration().
  bool Add(const RecordView& record, size_t buffer_bytes, DeliveryDone&& done,
           absl::FunctionRef<MonotonicTime()> sent_at, uint64_t generation, const Options& options);

  bool empty() const { return batches_.empty(); }
  const ProduceBatch& front() const { return *batches_.front(); }
  // Returns true if the first batch is full.
  bool HasFull(const Options& options) const;
  // Removes and returns the first batch if it is full, if its linger time is over, or if
  // `no_linger` is true. Returns null otherwise.
  std::shared_ptr<ProduceBatch> Take(MonotonicTime now, bool no_linger, const Options& options);
  // Removes and returns the first batch if its delivery timeout is over by `now`. Returns null
  // otherwise.
  std::shared_ptr<ProduceBatch> TakeExpired(MonotonicTime now);

 private:
  std::shared_ptr<ProduceBatch> TakeFront();

  std::deque<std::shared_ptr<ProduceBatch>> batches_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_BATCH_LANE_H_
