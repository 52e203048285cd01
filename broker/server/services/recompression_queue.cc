#include "broker/server/services/recompression_queue.h"

#include <utility>

#include "common/data/record/batch_filter.h"

namespace conclave::broker {
namespace {

constexpr size_t kTurnBytes = 256 << 10;
// A turn is one task of the compressor. A second turn keeps the compressor busy while the shard
// handles the result of the first.
constexpr int kMaxRunningTurns = 2;

bool HasOtherCodec(const BatchHeader& header, const TopicConfig& config) {
  return config.compression &&
         header.compression() != static_cast<Compression>(config.compression->codec);
}

}  // namespace

bool RecompressionQueue::IsNeeded(const PartitionId& id, const BatchHeader& header,
                                  const TopicConfig& config) const {
  return HasOtherCodec(header, config) || (!lanes_.empty() && lanes_.contains(id));
}

Duration RecompressionQueue::WaitingTimeOf(const PartitionId& id) const {
  const auto lane = lanes_.find(id);
  if (lane == lanes_.end() || lane->second.empty()) return Duration();
  return executor_.clock().Now() - lane->second.begin()->second.added_at;
}

RecompressionQueue::Ticket RecompressionQueue::Add(const std::string& user, const PartitionId& id,
                                                   ProducedBatch batch, const TopicConfig& config,
                                                   Done done) {
  executor_.CheckCurrent();
  Job job{.batch = batch,
          .bytes = batch.bytes.size(),
          .was_compressed = batch.header.compression() != Compression::kNone,
          .wanted = HasOtherCodec(batch.header, config) ? config.compression : std::nullopt,
          .max_bytes = static_cast<size_t>(config.max_message_bytes),
          .added_at = executor_.clock().Now(),
          .user = user,
          .done = std::move(done)};
  counters_.waiting_bytes += job.bytes;
  const auto [lane, is_new] = lanes_.try_emplace(id);
  lane->second.emplace(++last_ticket_, std::move(job));
  if (is_new) next_.Push(user, id);
  StartTurns();
  return last_ticket_;
}

void RecompressionQueue::Cancel(const PartitionId& id, Ticket ticket) {
  executor_.CheckCurrent();
  const auto lane = lanes_.find(id);
  if (lane == lanes_.end()) return;
  if (const auto job = lane->second.extract(ticket)) counters_.waiting_bytes -= job.mapped().bytes;
}

void RecompressionQueue::StartTurns() {
  while (running_turns_ < kMaxRunningTurns && !next_.empty()) {
    const PartitionId id = next_.Pop();
    Lane& lane = lanes_.at(id);
    if (lane.empty()) {
      lanes_.erase(id);
    } else {
      StartTurn(id, lane);
    }
  }
}

void RecompressionQueue::StartTurn(const PartitionId& id, Lane& lane) {
  std::vector<Job> jobs;
  // Small batches share a turn. A compressed one may be much larger than it looks.
  for (size_t bytes = 0; bytes < kTurnBytes && !lane.empty();) {
    const Job& job = jobs.emplace_back(std::move(lane.extract(lane.begin()).mapped()));
    bytes += job.wanted && job.was_compressed ? kTurnBytes : job.bytes;
  }
  ++running_turns_;
  compressor_.Post([this, id, jobs = std::move(jobs)]() mutable {
    for (Job& job : jobs) Convert(job);
    executor_.Post(
        [this, id, jobs = std::move(jobs)]() mutable { FinishTurn(id, std::move(jobs)); });
  });
}

void RecompressionQueue::Convert(Job& job) {
  if (!job.wanted) return;
  const auto bytes = RecompressBatch(job.batch->bytes, static_cast<Compression>(job.wanted->codec),
                                     job.wanted->level, job.max_bytes);
  if (bytes.ok()) {
    job.batch = ProducedBatch{*bytes, *ParseBatchHeader(*bytes, 0)};
  } else {
    job.batch = bytes.status();
  }
}

void RecompressionQueue::FinishTurn(const PartitionId& id, std::vector<Job> finished) {
  // The partition's queue must exist during the callbacks, so that batches which they add cannot
  // overtake earlier ones.
  for (Job& job : finished) {
    counters_.waiting_bytes -= job.bytes;
    if (job.wanted && job.batch.ok()) {
      counters_.input_bytes += job.bytes;
      counters_.output_bytes += job.batch->bytes.size();
    }
    job.done(std::move(job.batch));
  }
  --running_turns_;
  if (lanes_.at(id).empty()) {
    lanes_.erase(id);
  } else {
    next_.Push(lanes_.at(id).begin()->second.user, id);
  }
  StartTurns();
}

}  // namespace conclave::broker
