#ifndef CONCLAVE_BROKER_COORDINATOR_PENDING_BATCHES_H_
#define CONCLAVE_BROKER_COORDINATOR_PENDING_BATCHES_H_

#include <cstddef>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "broker/coordinator/types.h"
#include "common/base/types/ids.h"

namespace conclave::coordinator {

// The state of a coordinator in two versions, and the batches that are between them. The committed
// image has the committed records. The speculative image also has the pending ones. A `Deferred` is
// something to do when a batch is committed. Not thread-safe.
template <class Image, class Deferred>
class PendingBatches {
 public:
  struct Batch {
    AppendTicket ticket;
    // The offset after the batch; nullopt until it has been appended.
    std::optional<Offset> end;
    std::vector<Record> records;
    std::vector<Deferred> then;
    size_t bytes = 0;
  };

  // Starts again with this committed state. Returns the batches that were pending.
  std::deque<Batch> Reset(Image image) {
    speculative_ = image;
    committed_ = std::move(image);
    bytes_ = 0;
    return std::exchange(batches_, {});
  }

  const Image& committed() const { return committed_; }
  const Image& speculative() const { return speculative_; }
  // Change this image only by records that you then pass to Add().
  Image& mutable_speculative() { return speculative_; }
  const std::deque<Batch>& batches() const { return batches_; }
  // The size of the keys and values of all pending batches, and of the responses that wait for
  // them.
  size_t bytes() const { return bytes_; }

  AppendTicket Add(std::vector<Record> records) {
    size_t bytes = 0;
    for (const Record& record : records)
      bytes += record.key.size() + (record.value ? record.value->size() : 0);
    bytes_ += bytes;
    batches_.push_back({++last_ticket_, std::nullopt, std::move(records), {}, bytes});
    return last_ticket_;
  }
  // Adds to the newest batch, which must exist.
  void Defer(Deferred deferred, size_t bytes) {
    batches_.back().then.push_back(std::move(deferred));
    batches_.back().bytes += bytes;
    bytes_ += bytes;
  }

  void Appended(AppendTicket ticket, Offset end) {
    for (Batch& batch : batches_) {
      if (batch.ticket == ticket) batch.end = end;
    }
  }

  // Applies the oldest batch to the committed image and returns it, if it is committed.
  std::optional<Batch> TakeCommitted(Offset high_watermark) {
    if (batches_.empty() || !batches_.front().end || *batches_.front().end > high_watermark)
      return std::nullopt;
    Batch batch = std::move(batches_.front());
    batches_.pop_front();
    bytes_ -= batch.bytes;
    for (const Record& record : batch.records) committed_.Apply(record);
    return batch;
  }

  // Undoes this batch and all later ones. Returns what was deferred for them, in order.
  std::vector<Deferred> Undo(AppendTicket ticket) {
    std::vector<Deferred> undone;
    while (!batches_.empty() && batches_.back().ticket >= ticket) {
      std::vector<Deferred>& then = batches_.back().then;
      undone.insert(undone.begin(), std::make_move_iterator(then.begin()),
                    std::make_move_iterator(then.end()));
      bytes_ -= batches_.back().bytes;
      batches_.pop_back();
    }
    speculative_ = committed_;
    for (const Batch& batch : batches_) {
      for (const Record& record : batch.records) speculative_.Apply(record);
    }
    return undone;
  }

 private:
  Image committed_;
  Image speculative_;
  AppendTicket last_ticket_;
  std::deque<Batch> batches_;
  size_t bytes_ = 0;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_PENDING_BATCHES_H_
