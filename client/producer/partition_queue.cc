#include "client/producer/partition_queue.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::client {
namespace {

// How long the queue assumes that max.message.bytes has not been raised.
constexpr Duration kTooLargeMemory = Duration::Milliseconds(250);

// Returns true if the error means that the batch does not continue the sequence numbers in the
// leader's log.
bool IsSequenceError(v1::ErrorCode code) {
  return code == v1::OUT_OF_ORDER_SEQUENCE_NUMBER || code == v1::UNKNOWN_PRODUCER_ID ||
         code == v1::INVALID_PRODUCER_EPOCH;
}

// Returns true if the broker refused the batch for its size or for a single record. If the batch is
// split, the other records can be stored.
bool MayConcernOneRecord(v1::ErrorCode code) {
  return code == v1::MESSAGE_TOO_LARGE || code == v1::INVALID_TIMESTAMP ||
         code == v1::INVALID_RECORD;
}

std::string Message(const absl::Status& status) { return std::string(status.message()); }

}  // namespace

PartitionQueue::PartitionQueue(TopicPartition partition, const Options& options,
                               const Random& random)
    : partition_(std::move(partition)),
      options_(options),
      random_(random),
      retry_pause_(options.retry_pause, options.retry_pause_max) {
  CHECK_GT(options_.max_in_flight, 0u);
  CHECK(!options_.idempotent || options_.max_in_flight <= 5)
      << "brokers remember only five batches per producer";
}

std::shared_ptr<ProduceBatch> PartitionQueue::NextInWindow(bool& more) {
  size_t numbered = 0;
  for (size_t i = 0; i < window_.size() && numbered < options_.max_in_flight; ++i) {
    ProduceBatch& batch = *window_[i];
    // This batch failed, so the log may lack its sequence numbers. The leader would then refuse all
    // later batches.
    if (batch.hole) {
      more = false;
      return nullptr;
    }
    if (batch.state == State::kWaiting) {
      batch.sent_as_first = i == 0;
      return window_[i];
    }
    if (!batch.is_placeholder) ++numbered;
  }
  more = numbered < options_.max_in_flight;
  return nullptr;
}

std::shared_ptr<ProduceBatch> PartitionQueue::Next(
    MonotonicTime now, const ProducerIdentity& current,
    absl::FunctionRef<std::shared_ptr<ProduceBatch>()> unsent) {
  if (options_.idempotent) {
    if (!current.valid()) return nullptr;
    if (identity_ != current && in_flight_ == 0 && (window_.empty() || needs_identity_)) {
      Rebase(current);
    }
    if (needs_identity_) return nullptr;
  }
  const bool one_at_a_time = options_.answered && !options_.idempotent;
  if (blocked_ || now < retry_at_ || (one_at_a_time && in_flight_ > 0)) return nullptr;
  bool more = true;
  std::shared_ptr<ProduceBatch> next = NextInWindow(more);
  while (next == nullptr && more) {
    next = unsent();
    if (next == nullptr) break;
    if (absl::Status status = Prepare(*next, now); !status.ok()) {
      next->result = std::move(status);
      next->state = State::kDone;
      next->is_placeholder = true;
      window_.push_back(std::move(next));
      PopCompleted();
      next = nullptr;
      continue;
    }
    if (options_.idempotent) next_sequence_ = next->next_sequence();
    next->sent_as_first = window_.empty();
    window_.push_back(next);
  }
  if (next != nullptr) {
    next->state = State::kInFlight;
    ++in_flight_;
  }
  return next;
}

absl::Status PartitionQueue::Prepare(ProduceBatch& batch, MonotonicTime now) {
  RETURN_IF_ERROR(batch.Number(identity_, next_sequence_));
  const bool is_too_large = too_large_ && now < too_large_->until && batch.count() == 1 &&
                            batch.encoded_bytes() >= too_large_->encoded_bytes &&
                            batch.uncompressed_bytes() >= too_large_->uncompressed_bytes;
  return is_too_large ? too_large_->error : absl::OkStatus();
}

void PartitionQueue::Rebase(const ProducerIdentity& current) {
  identity_ = current;
  next_sequence_ = 0;
  needs_identity_ = false;
  for (const auto& batch : window_) {
    batch->hole = false;
    if (batch->state != State::kWaiting) continue;
    if (batch->uncertain) {
      batch->state = State::kDone;
      batch->result = MakeError(
          ErrorCodeOf(batch->last_error),
          absl::StrCat("whether these records are stored in ", ToString(partition_),
                       " is unknown (", Message(batch->last_error),
                       "), and the producer needs a new epoch, with which a retry could store "
                       "them twice; read the partition before you send them again"));
      continue;
    }
    const absl::Status numbered = batch->Number(identity_, next_sequence_);
    CHECK(numbered.ok()) << numbered;  // The first encoding of the batch succeeded.
    next_sequence_ = batch->next_sequence();
  }
  PopCompleted();
}

void PartitionQueue::Succeeded(ProduceBatch& batch, Offset base_offset) {
  CHECK(batch.state == State::kInFlight);
  --in_flight_;
  batch.state = State::kDone;
  batch.base_offset = base_offset;
  if (!batch.abandoned) batch.result = absl::OkStatus();
  retry_pause_.Reset();
  // The log accepted this sequence number, so it contains all earlier ones, including those of
  // failed batches.
  needs_identity_ = false;
  for (const auto& before : window_) {
    before->hole = false;
    if (before.get() == &batch) break;
  }
  // If a gap follows, the log has never had its sequence numbers, and so none of the later batches.
  const auto next = Find(batch) + 1;
  if (next != window_.end() && (*next)->is_placeholder && (*next)->hole) {
    for (auto later = next; later != window_.end(); ++later) (*later)->uncertain = false;
  }
  PopCompleted();
}

void PartitionQueue::Failed(ProduceBatch& batch, const absl::Status& status, bool unknown,
                            bool at_once, MonotonicTime now) {
  CHECK(batch.state == State::kInFlight);
  --in_flight_;
  if (unknown || !batch.uncertain) batch.last_error = status;
  batch.uncertain = batch.uncertain || unknown;
  const v1::ErrorCode code = ErrorCodeOf(status);
  if (code == v1::MESSAGE_TOO_LARGE && batch.count() == 1) {
    too_large_ = {batch.encoded_bytes(), batch.uncompressed_bytes(), status, now + kTooLargeMemory};
  }
  if (batch.abandoned) {
    FailBatch(batch, status);
  } else if (options_.idempotent && IsSequenceError(code)) {
    batch.state = State::kWaiting;
    // If no earlier batch was pending, the leader will never accept this sequence number, so the
    // producer needs a new epoch. Otherwise this batch may have failed only because the leader
    // lacked the earlier batches. It is then sent again after them.
    if (batch.sent_as_first) {
      needs_identity_ = true;
      Pause(now);
    }
  } else if (MayConcernOneRecord(code) && !batch.uncertain && SplitInWindow(batch)) {
    // SplitInWindow() has replaced the batch by two halves, which are sent without a pause.
  } else if (!IsRetriable(code) || (unknown && !options_.answered)) {
    FailBatch(batch, status);
  } else {
    batch.state = State::kWaiting;
    if (at_once) {
      retry_at_ = now;
    } else {
      Pause(now);
    }
  }
  blocked_ = true;
  PopCompleted();
}

bool PartitionQueue::RecordsRefused(ProduceBatch& batch, const v1::ProducePartitionResult& answer) {
  CHECK(batch.state == State::kInFlight);
  // An earlier attempt may have stored the whole batch. With sequence numbers, the leader then
  // refuses the rest, so that all records fail with an unknown outcome.
  if (batch.abandoned || (batch.uncertain && !options_.idempotent)) return false;
  if (!batch.Refuse(answer)) return false;
  --in_flight_;
  const absl::StatusOr<std::shared_ptr<ProduceBatch>> rest =
      batch.count() > 0 ? batch.Rebuild() : StatusFromError(answer.error());
  if (rest.ok()) {
    Replace(batch, *rest,
            options_.idempotent ? ProduceBatch::Gap((*rest)->next_sequence()) : nullptr);
  } else {
    FailBatch(batch, rest.status());
  }
  blocked_ = true;
  PopCompleted();
  return true;
}

void PartitionQueue::Pause(MonotonicTime now) {
  if (retry_at_ <= now) retry_at_ = now + retry_pause_.Next(random_);
}

void PartitionQueue::LeaderMoved(MonotonicTime now) {
  retry_at_ = std::min(retry_at_, now);
  retry_pause_.Reset();
}

bool PartitionQueue::SplitInWindow(ProduceBatch& batch) {
  if (batch.count() < 2) return false;
  auto parts = batch.Split();
  if (!parts.ok()) return false;
  Replace(batch, std::move(parts->first), std::move(parts->second));
  return true;
}

PartitionQueue::Window::iterator PartitionQueue::Find(const ProduceBatch& batch) {
  const auto at = std::find_if(window_.begin(), window_.end(),
                               [&](const auto& b) { return b.get() == &batch; });
  CHECK(at != window_.end());
  return at;
}

void PartitionQueue::Replace(ProduceBatch& batch, std::shared_ptr<ProduceBatch> first,
                             std::shared_ptr<ProduceBatch> second) {
  const auto at = Find(batch);
  batch.state = State::kDone;
  *at = std::move(first);
  if (second != nullptr) window_.insert(at + 1, std::move(second));
}

void PartitionQueue::FailBatch(ProduceBatch& batch, absl::Status status) {
  batch.state = State::kDone;
  batch.hole = options_.idempotent;
  if (batch.abandoned) return;
  if (batch.uncertain && HasNoEffect(ErrorCodeOf(status))) {
    status = MakeError(ErrorCodeOf(batch.last_error), "whether these records are stored in ",
                       ToString(partition_), " is unknown: one attempt had no clear answer (",
                       Message(batch.last_error), "), and the broker refused the last attempt (",
                       Message(status), "); read the partition before you send them again");
  }
  batch.result = std::move(status);
}

void PartitionQueue::PopCompleted() {
  if (in_flight_ == 0) blocked_ = false;
  while (!window_.empty() && window_.front()->state == State::kDone) {
    const std::shared_ptr<ProduceBatch> done = std::move(window_.front());
    window_.pop_front();
    if (done->hole) {
      if (window_.empty() && !done->uncertain) {
        // No later batch was sent, so the next batch can use the sequence numbers of the failed
        // one.
        next_sequence_ = done->base_sequence();
      } else {
        needs_identity_ = true;
      }
    }
    if (!done->abandoned) completed_.push_back(done);
  }
  // If the first batch expired in flight, it was reported, but stays in the window until its
  // request ends. Report the completed batches behind it now. Otherwise a later batch that expires
  // could be reported before them.
  for (const auto& batch : window_) {
    if (batch->abandoned) continue;
    if (batch->state != State::kDone) return;
    batch->abandoned = true;
    completed_.push_back(batch);
  }
}

absl::Status PartitionQueue::Expired(const ProduceBatch& batch,
                                     const absl::Status& obstacle) const {
  const std::string waited = absl::StrCat(options_.delivery_timeout.milliseconds(), " ms (",
                                          options_.delivery_timeout_name, ")");
  if (batch.state == State::kInFlight || batch.uncertain) {
    return MakeError(v1::REQUEST_TIMED_OUT, "whether these records are stored in ",
                     ToString(partition_), " is unknown: no clear answer came within ", waited,
                     batch.last_error.ok() ? "" : absl::StrCat("; ", Message(batch.last_error)),
                     obstacle.ok() ? "" : absl::StrCat("; current problem: ", Message(obstacle)),
                     "; read the partition before you send them again");
  }
  const absl::Status& why = batch.last_error.ok() ? obstacle : batch.last_error;
  // These records are certainly not stored, so the error must have a code for which HasNoEffect()
  // returns true.
  const v1::ErrorCode code =
      HasNoEffect(ErrorCodeOf(why)) ? ErrorCodeOf(why) : v1::LEADER_NOT_AVAILABLE;
  return MakeError(
      code, "these records could not be sent to ", ToString(partition_), " within ", waited,
      ", and are not stored: ", why.ok() ? "earlier records were not completed" : Message(why));
}

void PartitionQueue::Expire(MonotonicTime now, const absl::Status& obstacle) {
  for (const auto& batch : window_) {
    if (batch->abandoned) continue;
    if (batch->state != State::kDone) {
      if (batch->deadline() > now) break;
      absl::Status expired = Expired(*batch, obstacle);
      if (batch->state == State::kInFlight) {
        batch->result = std::move(expired);
      } else {
        FailBatch(*batch, std::move(expired));
      }
    }
    batch->abandoned = true;
    completed_.push_back(batch);
  }
  PopCompleted();
}

void PartitionQueue::ExpireUnsent(std::shared_ptr<ProduceBatch> batch,
                                  const absl::Status& obstacle) {
  batch->result = Expired(*batch, obstacle);
  completed_.push_back(std::move(batch));
}

void PartitionQueue::FailWaiting(MonotonicTime deadline, const absl::Status& why) {
  if (in_flight_ > 0) return;
  for (const auto& batch : window_) {
    if (batch->state != State::kWaiting) continue;
    if (batch->deadline() > deadline) break;
    FailBatch(*batch, why);
  }
  PopCompleted();
}

void PartitionQueue::Abort(const absl::Status& why) {
  for (const auto& batch : window_) {
    if (batch->abandoned) continue;
    if (batch->state != State::kDone) {
      const bool unknown = batch->uncertain || batch->state == State::kInFlight;
      batch->result = !unknown
                          ? why
                          : MakeError(v1::REQUEST_TIMED_OUT, "whether these records are stored in ",
                                      ToString(partition_), " is unknown: ", Message(why));
    }
    completed_.push_back(batch);
  }
  window_.clear();
  in_flight_ = 0;
}

bool PartitionQueue::NeedsNewIdentity(const ProducerIdentity& current) const {
  return needs_identity_ && in_flight_ == 0 && identity_ == current;
}

absl::Status PartitionQueue::WhyBlocked() const {
  for (const auto& batch : window_) {
    if (batch->state == State::kWaiting && batch->sent_as_first && !batch->last_error.ok())
      return batch->last_error;
  }
  return MakeError(v1::OUT_OF_ORDER_SEQUENCE_NUMBER,
                   "earlier records for " + ToString(partition_) + " have failed");
}

std::optional<MonotonicTime> PartitionQueue::Deadline() const {
  for (const auto& batch : window_) {
    if (batch->state != State::kDone && !batch->abandoned) return batch->deadline();
  }
  return std::nullopt;
}

std::optional<uint64_t> PartitionQueue::OldestGeneration() const {
  for (const auto& batch : window_) {
    if (!batch->abandoned) return batch->generation;
  }
  return std::nullopt;
}

std::vector<std::shared_ptr<ProduceBatch>> PartitionQueue::TakeCompleted() {
  return std::exchange(completed_, {});
}

}  // namespace conclave::client
