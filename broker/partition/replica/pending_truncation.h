#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_PENDING_TRUNCATION_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_PENDING_TRUNCATION_H_

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/log/changes/file_change.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/partition_log.h"
#include "broker/partition/disk/truncated_record_store.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Tracks the truncation or reset of a log until it has ended. It may first have to copy the records
// to the TruncatedRecordStore, in several steps. Not thread-safe.
class PendingTruncation {
 public:
  // Creates a truncation to the offset `end`. With `set_aside_from`, the records from that offset
  // on are first saved in the TruncatedRecordStore, if the log has any.
  static PendingTruncation Cut(Offset end, std::optional<Offset> set_aside_from) {
    return PendingTruncation(end, set_aside_from, std::nullopt);
  }
  static PendingTruncation Reset(Offset start, log::ProducerState::Producers producers,
                                 std::optional<LeaderEpoch> epoch_before = std::nullopt,
                                 std::optional<Offset> set_aside_from = std::nullopt) {
    PendingTruncation reset(start, set_aside_from, std::move(producers));
    reset.epoch_before_ = epoch_before;
    return reset;
  }

  Offset end() const { return end_; }
  bool is_reset() const { return producers_.has_value(); }
  // True between BeginStep() and FinishStep().
  bool is_running() const { return is_running_; }

  log::FileChange BeginStep(const PartitionId& id, log::PartitionLog& log,
                            TruncatedRecordStore& set_aside) {
    is_running_ = true;
    if (set_aside_from_) set_aside_from_ = std::max(*set_aside_from_, log.log_start());
    if (set_aside_from_ >= log.log_end()) set_aside_from_.reset();
    if (set_aside_from_) return set_aside.BeginCopy(id, log, *set_aside_from_);
    return producers_ ? log.BeginReset(end_, *producers_, epoch_before_)
                      : log.BeginTruncation(end_);
  }

  // Returns true if the truncation has ended with this result, and false if another step follows.
  bool FinishStep(const absl::Status& result) {
    is_running_ = false;
    if (!set_aside_from_) return true;
    if (result.ok()) set_aside_from_.reset();
    return !result.ok() && ErrorCodeOf(result) != v1::NOT_READY;
  }

 private:
  PendingTruncation(Offset end, std::optional<Offset> set_aside_from,
                    std::optional<log::ProducerState::Producers> producers)
      : end_(end), set_aside_from_(set_aside_from), producers_(std::move(producers)) {}

  Offset end_;
  std::optional<Offset> set_aside_from_;
  // The producer state with which the log restarts after a reset; nullopt for a plain truncation.
  std::optional<log::ProducerState::Producers> producers_;
  std::optional<LeaderEpoch> epoch_before_;
  bool is_running_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_PENDING_TRUNCATION_H_
