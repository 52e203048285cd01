#ifndef CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/partition/reads/fair_queue.h"
#include "common/base/executor/executor.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"

namespace conclave::broker {

// Converts produced batches to the compression.type of their topics. A separate thread, the
// compressor, does the work, so the shard keeps serving its other partitions. The batches of a
// partition keep their order, and the queue serves the users and their partitions round-robin.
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

  RecompressionQueue(Executor& executor, Executor& compressor)
      : executor_(executor), compressor_(compressor) {}

  // Returns true if a batch must pass through the queue: it has another codec than its topic wants,
  // or earlier batches of its partition wait.
  bool IsNeeded(const PartitionId& id, const BatchHeader& header, const TopicConfig& config) const;
  // Queues a batch for conversion. In a later task, `done` gets the converted batch or an error of
  // RecompressBatch(). `user` is the client's name from AccountOf().
  Ticket Add(const std::string& user, const PartitionId& id, ProducedBatch batch,
             const TopicConfig& config, Done done);
  // Removes a batch without calling its callback, unless the compressor thread has the batch
  // already. Call this when the request releases its memory reservation, because nothing else
  // limits the size of the queue.
  void Cancel(const PartitionId& id, Ticket ticket);

  // Returns how long the oldest batch of a partition has waited for the compressor.
  Duration WaitingTimeOf(const PartitionId& id) const;
  const Counters& counters() const { return counters_; }

 private:
  struct Job {
    absl::StatusOr<ProducedBatch> batch;
    size_t bytes = 0;
    bool was_compressed = false;
    // The target compression; nullopt if the batch needs no conversion and is queued only to keep
    // its order.
    std::optional<CompressionConfig> wanted;
    size_t max_bytes = 0;
    MonotonicTime added_at;
    std::string user;
    Done done;
  };
  // The batches of one partition that still wait for the compressor thread.
  using Lane = std::map<Ticket, Job>;

  void StartTurns();
  void StartTurn(const PartitionId& id, Lane& lane);
  // Recompresses the batch of `job`. Runs on the compressor thread.
  static void Convert(Job& job);
  void FinishTurn(const PartitionId& id, std::vector<Job> finished);

  Executor& executor_;
  Executor& compressor_;
  // The waiting jobs by partition. Each partition is either being served by the compressor thread,
  // or waits in `next_`.
  std::map<PartitionId, Lane> lanes_;
  FairQueue<PartitionId> next_;
  int running_turns_ = 0;
  Ticket last_ticket_ = 0;
  Counters counters_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_RECOMPRESSION_QUEUE_H_
