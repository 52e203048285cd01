#include "broker/log/derived/producer_state.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::log {
namespace {

SequenceCheck Refuse(SequenceCheck::Kind kind, v1::ErrorCode code, const BatchHeader& header,
                     const std::string& why) {
  SequenceCheck result;
  result.kind = kind;
  result.status = MakeError(code, "producer ", header.producer_id.value(), " (epoch ",
                            header.producer_epoch.value(), ") sent sequences ",
                            header.base_sequence, " to ", header.last_sequence(), "; ", why);
  return result;
}

// Returns the stored batch that `header` repeats, or nullptr.
const RememberedBatch* FindOriginal(const ProducerState::Producer& producer,
                                    const BatchHeader& header) {
  for (auto batch = producer.batches.rbegin(); batch != producer.batches.rend(); ++batch) {
    if (batch->epoch != header.producer_epoch) break;
    if (batch->first_sequence == header.base_sequence &&
        batch->last_sequence == header.last_sequence())
      return &*batch;
    // A producer may have begun again at 0 after it had expired on another replica.
    const auto older = std::next(batch);
    const bool began_again = batch->first_sequence == 0 && older != producer.batches.rend() &&
                             SequenceAfter(older->last_sequence, 1) != 0;
    if (began_again) break;
  }
  return nullptr;
}

// Removes the batches and the marker at `end` and later. Returns true if nothing is left.
bool CutProducer(ProducerState::Producer& producer, Offset end) {
  std::erase_if(producer.batches,
                [&](const RememberedBatch& batch) { return batch.last_offset >= end; });
  if (producer.marker && producer.marker->offset >= end) producer.marker.reset();
  return producer.batches.empty() && !producer.marker;
}

}  // namespace

ProducerEpoch ProducerState::Producer::epoch() const {
  if (batches.empty()) return marker->epoch;
  return marker ? std::max(marker->epoch, batches.back().epoch) : batches.back().epoch;
}

const RememberedBatch* ProducerState::Producer::LastOfEpoch() const {
  return !batches.empty() && batches.back().epoch == epoch() ? &batches.back() : nullptr;
}

Offset ProducerState::Producer::last_offset() const {
  return std::max(marker ? marker->offset : Offset(),
                  batches.empty() ? Offset() : batches.back().last_offset);
}

bool ProducerState::HasEnded(ProducerId id, ProducerEpoch epoch, int32_t number) const {
  const auto found = producers_.find(id);
  if (found == producers_.end()) return false;
  const std::optional<RememberedMarker>& marker = found->second.marker;
  return epoch < found->second.epoch() ||
         (marker && marker->epoch == epoch && IsAtOrBefore(number, marker->number));
}

SequenceCheck ProducerState::Classify(const BatchHeader& header) const {
  using Kind = SequenceCheck::Kind;
  if (!header.has_producer() || header.is_control()) return {};
  const auto found = producers_.find(header.producer_id);
  if (found == producers_.end()) {
    if (header.base_sequence == 0) return {};
    SequenceCheck result;
    result.kind = Kind::kUnknownProducer;
    return result;
  }
  const ProducerEpoch epoch = found->second.epoch();
  if (header.producer_epoch < epoch && header.is_transactional()) {
    return Refuse(
        Kind::kFenced, v1::INVALID_PRODUCER_EPOCH, header,
        "its transaction has ended. It was open for longer than its timeout, an operator has "
        "aborted it, or a newer instance has replaced the producer");
  }
  if (header.producer_epoch < epoch) {
    return Refuse(Kind::kFenced, v1::INVALID_PRODUCER_EPOCH, header,
                  absl::StrCat("a newer instance with epoch ", epoch.value(),
                               " has replaced it: stop this producer"));
  }
  const RememberedBatch* last = found->second.LastOfEpoch();
  if (header.producer_epoch > epoch || last == nullptr) {
    if (header.base_sequence == 0) return {};
    return Refuse(Kind::kOutOfOrder, v1::OUT_OF_ORDER_SEQUENCE_NUMBER, header,
                  "the sequence numbers of a new epoch start at 0");
  }
  if (const RememberedBatch* original = FindOriginal(found->second, header)) {
    // A producer repeats a batch only before the end of its transaction.
    const std::optional<RememberedMarker>& marker = found->second.marker;
    if (IsLegacyProducer(header.producer_id) && marker && marker->offset > original->last_offset) {
      return Refuse(
          Kind::kOutOfOrder, v1::OUT_OF_ORDER_SEQUENCE_NUMBER, header,
          "an earlier transaction has used them. Conclave 0.2.0 may have assigned this producer id "
          "twice. Abort the transaction or restart the producer; it then gets a new producer id");
    }
    return {Kind::kDuplicate, original->first_offset, original->last_offset, absl::OkStatus()};
  }
  const int32_t expected = SequenceAfter(last->last_sequence, 1);
  if (header.base_sequence == expected) return {};
  return Refuse(
      Kind::kOutOfOrder, v1::OUT_OF_ORDER_SEQUENCE_NUMBER, header,
      absl::StrCat(expected, " was expected, and the batch does not repeat one of the last ",
                   found->second.batches.size(), " batches"));
}

void ProducerState::AddBatch(const BatchHeader& header) {
  const std::optional<TransactionMarker> marker = MarkerOf(header);
  if (!header.has_producer() || (header.is_control() && !marker)) return;
  Producer& producer = producers_[header.producer_id];
  if (marker) {
    producer.marker = {marker->producer_epoch, marker->number, header.base_offset};
  } else {
    producer.batches.push_back({header.producer_epoch, header.base_sequence, header.last_sequence(),
                                header.base_offset, header.last_offset()});
  }
  if (producer.batches.size() > kRememberedBatches) {
    producer.batches.erase(producer.batches.begin());
    producer.forgot = true;
  }
  if (producers_.size() > max_producers_) RemoveOldest();
}

Offset ProducerState::OffsetThatKeeps(size_t count) const {
  if (count >= producers_.size()) return Offset(0);
  std::vector<Offset> ends;
  ends.reserve(producers_.size());
  for (const auto& [id, producer] : producers_) ends.push_back(producer.last_offset());
  const auto newest_removed = ends.end() - 1 - static_cast<std::ptrdiff_t>(count);
  std::nth_element(ends.begin(), newest_removed, ends.end());
  return *newest_removed + 1;
}

size_t ProducerState::Expire(const Expiry& expiry, const TransactionIndex& transactions) {
  return std::erase_if(producers_, [&](const auto& entry) {
    const auto& [id, producer] = entry;
    const Offset below = IsTransactionalProducer(id) ? expiry.transactional_below : expiry.below;
    return producer.last_offset() < below && transactions.FindOpen(id) == nullptr;
  });
}

// Removes a tenth of the producers at once, so that the search for the oldest ones is rarely
// needed.
void ProducerState::RemoveOldest() {
  const Offset oldest_kept = OffsetThatKeeps(max_producers_ * 9 / 10);
  std::erase_if(producers_, [&](const auto& entry) {
    const auto& [id, producer] = entry;
    const bool has_ended = producer.marker && producer.marker->offset == producer.last_offset();
    return producer.last_offset() < oldest_kept && (has_ended || !IsTransactionalProducer(id));
  });
}

bool ProducerState::TruncateTo(Offset end) {
  bool incomplete = false;
  for (auto it = producers_.begin(); it != producers_.end();) {
    Producer& producer = it->second;
    const size_t before = producer.batches.size();
    if (producer.marker && producer.marker->offset >= end) incomplete = true;
    const bool is_empty = CutProducer(producer, end);
    if (producer.batches.size() != before && producer.forgot) incomplete = true;
    it = is_empty ? producers_.erase(it) : std::next(it);
  }
  return incomplete;
}

ProducerState::Producers ProducerState::Below(Offset end) const {
  Producers below = producers_;
  for (auto it = below.begin(); it != below.end();) {
    it = CutProducer(it->second, end) ? below.erase(it) : std::next(it);
  }
  return below;
}

void ProducerState::BeginReplay(Offset from) {
  before_replay_ = Below(from);
  producers_.clear();
}

void ProducerState::EndReplay() {
  for (auto& [id, old] : before_replay_) {
    Producer& now = producers_[id];
    std::vector<RememberedBatch> all = std::move(old.batches);
    all.insert(all.end(), now.batches.begin(), now.batches.end());
    now.forgot = now.forgot || old.forgot || all.size() > kRememberedBatches;
    if (all.size() > kRememberedBatches) all.erase(all.begin(), all.end() - kRememberedBatches);
    now.batches = std::move(all);
    if (!now.marker) now.marker = old.marker;
  }
  before_replay_.clear();
}

void ProducerState::Restore(ProducerId id, Producer producer) {
  producers_[id] = std::move(producer);
}

}  // namespace conclave::log
