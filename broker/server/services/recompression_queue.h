#ifndef CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"

namespace conclave::broker {

// Converts produced batches to the compression.type of their topics. A worker does that, so the
// shard keeps serving its other partitions. The batches of a partition keep their order, and the
// partitions take turns.
//
// Not thread-safe; use it on `executor`. Destroy it after both executors have stopped.
class RecompressionQueue {
 public:
  using Done = std::function<void(absl::StatusOr<ProducedBatch>)>;
  using Ticket = uint64_t;
  struct Counters {
    // The sizes of all converted batches, before and after the conversion.
    uint64_t input_bytes = 0;
    uint64_t output_bytes = 0;
    size_t waiting_bytes = 0;
  };

  RecompressionQueue(Executor& executor, Executor& worker) : executor_(executor), worker_(worker) {}

  // Returns true if a batch must pass through the queue: it has another codec than its topic wants,
  // or earlier batches of its partition wait.
  bool IsNeeded(const PartitionId& id, const BatchHeader& header, const TopicConfig& config) const;
  // Calls `done` in a later task. Its errors are those of RecompressBatch().
  Ticket Add(const PartitionId& id, ProducedBatch batch, const TopicConfig& config, Done done);
  // Removes a batch without calling its callback, unless the worker has it already. The queue has
  // no limit of its own, so call this when the memory of the batch no longer counts for its
  // request.
  void Cancel(const PartitionId& id, Ticket ticket);

  // Returns how long the oldest batch of a partition has waited for the worker.
  Duration WaitingTimeOf(const PartitionId& id) const;
  const Counters& counters() const { return counters_; }

 private:
  struct Job {
    absl::StatusOr<ProducedBatch> batch;
    size_t bytes = 0;
    bool was_compressed = false;
    // Absent: the batch only waits for earlier ones.
    std::optional<CompressionConfig> wanted;
    size_t max_bytes = 0;
    MonotonicTime added_at;
    Done done;
  };
  // The jobs of one partition that the worker does not have yet.
  using Lane = std::map<Ticket, Job>;

  void StartTurns();
  void StartTurn(const PartitionId& id, Lane& lane);
  // Runs on the worker.
  static void Convert(Job& job);
  void FinishTurn(const PartitionId& id, std::vector<Job> finished);

  Executor& executor_;
  Executor& worker_;
  // Each of these partitions has a turn at the worker, or is in `next_`.
  std::map<PartitionId, Lane> lanes_;
  std::deque<PartitionId> next_;
  int running_turns_ = 0;
  Ticket last_ticket_ = 0;
  Counters counters_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_
