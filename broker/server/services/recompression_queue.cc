#include "broker/server/services/recompression_queue.h"

#include <utility>

#include "common/data/record/batch_filter.h"

namespace conclave::broker {
namespace {

constexpr Duration kTurnTime = Duration::Milliseconds(2);

bool HasOtherCodec(const BatchHeader& header, const TopicConfig& config) {
  return config.compression &&
         header.compression() != static_cast<Compression>(config.compression->codec);
}

}  // namespace

bool RecompressionQueue::IsNeeded(const PartitionId& id, const BatchHeader& header,
                                  const TopicConfig& config) const {
  return HasOtherCodec(header, config) || (!lanes_.empty() && lanes_.contains(id));
}

size_t RecompressionQueue::WaitingBytesOf(const PartitionId& id) const {
  const auto lane = lanes_.find(id);
  return lane == lanes_.end() ? 0 : lane->second.bytes;
}

void RecompressionQueue::Add(const PartitionId& id, ProducedBatch batch, const TopicConfig& config,
                             Done done) {
  executor_.CheckCurrent();
  const size_t bytes = batch.bytes.size();
  const auto wanted = HasOtherCodec(batch.header, config) ? config.compression : std::nullopt;
  const auto [lane, is_new] = lanes_.try_emplace(id);
  lane->second.callbacks.push_back(std::move(done));
  lane->second.jobs.push_back(
      {std::move(batch), bytes, wanted, static_cast<size_t>(config.max_message_bytes)});
  lane->second.bytes += bytes;
  counters_.waiting_bytes += bytes;
  if (is_new) StartTurn(id);
}

void RecompressionQueue::StartTurn(const PartitionId& id) {
  worker_.Post([this, id, jobs = std::exchange(lanes_.at(id).jobs, {})]() mutable {
    std::deque<Job> finished;
    // Small batches share a turn. A tiny batch can need much time, so sizes are no measure.
    const MonotonicTime end = worker_.clock().Now() + kTurnTime;
    do {
      Convert(finished.emplace_back(std::move(jobs.front())));
      jobs.pop_front();
    } while (!jobs.empty() && worker_.clock().Now() < end);
    executor_.Post([this, id, finished = std::move(finished), rest = std::move(jobs)]() mutable {
      std::deque<Job>& later = lanes_.at(id).jobs;
      for (Job& job : later) rest.push_back(std::move(job));
      later = std::move(rest);
      FinishTurn(id, std::move(finished));
    });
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

void RecompressionQueue::FinishTurn(const PartitionId& id, std::deque<Job> finished) {
  // The lane stays during the callbacks, so that batches which they add cannot overtake.
  Lane& lane = lanes_.at(id);
  for (Job& job : finished) {
    lane.bytes -= job.bytes;
    counters_.waiting_bytes -= job.bytes;
    if (job.wanted && job.batch.ok()) {
      counters_.input_bytes += job.bytes;
      counters_.output_bytes += job.batch->bytes.size();
    }
    const Done done = std::move(lane.callbacks.front());
    lane.callbacks.pop_front();
    done(std::move(job.batch));
  }
  if (!lane.jobs.empty()) return StartTurn(id);
  lanes_.erase(id);
}

}  // namespace conclave::broker
