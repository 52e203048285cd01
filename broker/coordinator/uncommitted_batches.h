#ifndef CONCLAVE_BROKER_COORDINATOR_UNCOMMITTED_BATCHES_H_
#define CONCLAVE_BROKER_COORDINATOR_UNCOMMITTED_BATCHES_H_

#include <cstddef>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "broker/coordinator/types.h"
#include "common/base/types/ids.h"

namespace conclave::coordinator {

// Holds a coordinator's uncommitted batches and two images of its state. The committed
// image has the committed records. The speculative image also has the uncommitted records. A
// `Deferred` is something to do when a batch is committed. Not thread-safe.
template <class Image, class Deferred>
class UncommittedBatches {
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
  // Returns the state that includes uncommitted records. Change it only by records that you then
  // pass to Add().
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
  // Defers an action until the newest batch is committed. There must be an uncommitted batch.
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

  // Removes the oldest batch, applies it to the committed state, and returns it. Returns nullopt if
  // no batch is below the high watermark.
  std::optional<Batch> TakeCommitted(Offset high_watermark) {
    if (batches_.empty() || !batches_.front().end || *batches_.front().end > high_watermark)
      return std::nullopt;
    Batch batch = std::move(batches_.front());
    batches_.pop_front();
    bytes_ -= batch.bytes;
    for (const Record& record : batch.records) committed_.Apply(record);
    return batch;
  }

  // Undoes this batch and all later ones. Returns the actions that waited for their commit, in
  // order.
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

#endif  // CONCLAVE_BROKER_COORDINATOR_UNCOMMITTED_BATCHES_H_
