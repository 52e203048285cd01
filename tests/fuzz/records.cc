#include "tests/fuzz/records.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/error/status_macros.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::fuzz {
namespace {

// The numbers 0, 4, 8 have no producer, and 1, 5, 9 have an idempotent one. The others are
// transactional batches and their markers.
Buffer BatchNumber(int number) {
  const int round = number / 4, kind = number % 4;
  const ProducerId producer(kind == 1 ? 1 : kFirstTransactionalProducerId);
  if (kind == 3)
    return MarkerBatch({producer, ProducerEpoch(0), round, round == 0}, LeaderEpoch(0), kNow);
  BatchBuilder builder(static_cast<Compression>(number % 5));
  if (kind != 0) builder.SetProducer(producer, ProducerEpoch(0), 3 * round);
  if (kind == 2) builder.SetTransactional();
  for (int i = 0; i < 3; ++i)
    builder.Add(
        {Offset(), kNow.unix_millis() + 3 * number + i, "key", "value", {{"header", "text"}}});
  return builder.Finish().value();
}

absl::Status ReadAndFilter(const log::PartitionLog& log) {
  for (Offset at = log.log_start(); at < log.log_end();) {
    ASSIGN_OR_RETURN(const log::LogRead read, log.Read(at, 1, log.log_end()));
    CHECK_GT(read.next_offset, at) << "a consumer would wait here for ever";
    const auto keeps = [](const RecordView& record) { return record.offset != Offset(1); };
    RETURN_IF_ERROR(FilterBatch(read.batches, keeps).status());
    at = read.next_offset;
  }
  return absl::OkStatus();
}

absl::Status ChangeLog(Mutator& mutator, log::PartitionLog& log) {
  const size_t kind = mutator.Below(4);
  const Offset offset(static_cast<int64_t>(mutator.Below(32)));
  if (kind == 0) return log.BeginTruncation(offset).RunNow();
  if (kind == 1) {
    const Buffer batch = BatchNumber(static_cast<int>(offset.value()));
    const LeaderEpoch epoch = std::max(log.last_epoch(), LeaderEpoch(3));
    return log.AppendAsLeader(batch, *ParseBatchHeader(batch, 0), epoch, kNow).status();
  }
  log.MarkCommitted(log.log_end());
  log.RollIfAged(kNow);
  log.RemoveBefore(kind == 2 ? offset : log.RetentionStart(kNow, log.log_end()));
  return log.MaintainNow();
}

}  // namespace

const std::vector<ProducedBatch>& SampleBatches() {
  static const auto samples = [] {
    std::vector<ProducedBatch> batches;
    for (int number = 0; number < 11; ++number) {
      const Offset base = batches.empty() ? Offset(0) : batches.back().header.next_offset();
      const Buffer bytes = PatchBatch(BatchNumber(number), base, LeaderEpoch(number / 4));
      batches.push_back({bytes, *ParseBatchHeader(bytes, 0)});
    }
    return batches;
  }();
  return samples;
}

log::PartitionLog::OpenOptions SmallLogOptions() {
  log::PartitionLog::OpenOptions options;
  options.config.segment_bytes = 550;
  options.config.index_interval_bytes = 100;
  options.config.retention_age = Duration::Seconds(60);
  return options;
}

void CheckHasOnlySamples(const log::PartitionLog& log) {
  CHECK_LE(log.log_end(), SampleBatches().back().header.next_offset());
  for (const auto& [bytes, header] : SampleBatches()) {
    const auto read = log.Read(header.last_offset(), 1, log.log_end());
    if (!read.ok() || header.last_offset() >= log.log_end()) continue;
    // No checksum covers the leader epoch.
    const LeaderEpoch epoch = ParseBatchHeader(read->batches, 0).value().leader_epoch;
    CHECK(read->batches.ToString() == PatchBatch(bytes, header.base_offset, epoch).ToString())
        << "the log returns other records at offset " << header.last_offset();
  }
}

absl::Status UseLog(Mutator& mutator, log::PartitionLog& log) {
  CHECK_LE(Offset(0), log.log_start());
  CHECK_LE(log.log_start(), log.log_end());
  absl::Status status = ReadAndFilter(log);
  status.Update(log.FindTimestamp(mutator.Number(kNow.unix_millis()), log.log_end()).status());
  CHECK_LE(log.EndOfEpoch(LeaderEpoch(1)).end, log.log_end());
  for (size_t changes = mutator.Below(4); changes > 0; --changes)
    status.Update(ChangeLog(mutator, log));
  status.Update(log.Close());
  return status;
}

}  // namespace conclave::fuzz
