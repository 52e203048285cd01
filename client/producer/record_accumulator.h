#ifndef CONCLAVE_CLIENT_PRODUCER_RECORD_ACCUMULATOR_H_
#define CONCLAVE_CLIENT_PRODUCER_RECORD_ACCUMULATOR_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "client/producer/batch_lane.h"
#include "client/producer/partitioner.h"
#include "client/producer/producer_record.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/record/record_view.h"

namespace conclave::client {

// Identifies the queue of one partition in a RecordAccumulator. Numbers start at 0.
using LaneId = StrongInt<struct LaneIdTag, uint32_t>;

// Collects records until they are sent. It is the only part of a producer that several threads use.
// Send() writes a record directly into the batch of its partition, on the caller's thread, so that
// the record is copied only once. The producer's executor takes the batches. Records of topics with
// unknown partitions wait here in their original form. Thread-safe, except for the methods that
// only the executor may call.
class RecordAccumulator {
 public:
  struct Options {
    size_t buffer_bytes = size_t{32} << 20;
    BatchLane::Options batches;
  };

  // A record that waits because the partitions of its topic are unknown.
  struct Waiting {
    ProducerRecord record;
    DeliveryDone done;
    size_t bytes = 0;
    // The time of Send(), at which the delivery timeout starts.
    MonotonicTime sent_at;
    uint64_t generation = 0;
  };

  // The executor runs the callbacks of WhenRoom(). It must outlive this object.
  RecordAccumulator(const Options& options, const Random& random, Executor& executor)
      : options_(options), random_(random), executor_(executor) {}

  // Adds a record to the buffer, or returns an error of Producer::Send(). `now` is a function
  // because not every record needs the time, and reading the clock costs a tenth of the time needed
  // to append a small record. `now_ms` is the timestamp for a record that has none. `wake` is set
  // to true if the caller must schedule TakeNews() on the executor.
  absl::Status Append(const ProducerRecord& record, DeliveryDone&& done,
                      absl::FunctionRef<MonotonicTime()> now, int64_t now_ms, bool& wake);
  // Calls `room` on the executor when the buffer has `bytes` free bytes, or after Close().
  void WhenRoom(size_t bytes, absl::AnyInvocable<void()> room);
  size_t used() const;

  // --- Only on the executor

  // Partitions with a new batch, and topics with new waiting records, since the last call of
  // TakeNews().
  struct News {
    std::vector<LaneId> lanes;
    std::vector<std::string> topics;
  };
  News TakeNews();

  // Adds a queue for a new partition.
  LaneId AddLane();
  struct Routed {
    // True if waiting records were moved to their partitions.
    bool any = false;
    // The records that name a partition which the topic does not have.
    std::vector<Waiting> misdirected;
  };
  // Sets the partitions of a topic from metadata that was current at `known_at`. `lanes` must not
  // be empty. Moves the waiting records to their partitions. A record for an unknown partition
  // keeps waiting if it was sent after `known_at`, because the partition may have been created
  // since.
  Routed SetPartitions(const std::string& topic, std::vector<LaneId> lanes,
                       std::vector<bool> has_leader, MonotonicTime known_at);
  // Limits the size of the topic's new batches, in bytes before compression. This method only
  // lowers the limit.
  void LimitBatches(const std::string& topic, size_t bytes);
  // Doubles the batch size limits that LimitBatches() has lowered, up to the configured size.
  // Returns true if any limit is still below that size.
  bool RaiseBatchLimits();
  // Forgets the partitions of an unknown or deleted topic. Its new records then wait for metadata.
  void ForgetPartitions(const std::string& topic);
  // The time at which the oldest waiting record of the topic was sent; nullopt if none waits.
  std::optional<MonotonicTime> OldestWaiting(const std::string& topic) const;
  // Removes and returns the topic's records that wait for metadata, if their Send() was no later
  // than `sent_until`.
  std::vector<Waiting> TakeWaiting(const std::string& topic, MonotonicTime sent_until);

  struct Taken {
    // The batch to send; null if no batch is ready.
    std::shared_ptr<ProduceBatch> batch;
    // If `batch` is null: the time at which the linger time of the first batch ends, or nullopt if
    // there is no batch.
    std::optional<MonotonicTime> ready_at;
  };
  Taken Take(LaneId lane, MonotonicTime now, bool no_linger);
  // Returns true if the partition's first batch is full.
  bool HasFull(LaneId lane) const;
  // Removes and returns the partition's first batch if its delivery timeout is over; null
  // otherwise.
  std::shared_ptr<ProduceBatch> TakeExpired(LaneId lane, MonotonicTime now);
  // The end of the first batch's delivery timeout; nullopt if there is no batch.
  std::optional<MonotonicTime> Deadline(LaneId lane) const;

  // Starts a new generation, and returns the number of the previous generation. Each record gets
  // the current number, so that Flush() can wait for just the earlier records.
  uint64_t NextGeneration();
  // The generation (see NextGeneration()) of the oldest record; nullopt if there are no records.
  std::optional<uint64_t> OldestGeneration() const;

  // Releases bytes of the buffer.
  void Free(size_t bytes);
  // Accepts no more records.
  void Close();

 private:
  struct Lane {
    BatchLane batches;
    size_t batch_bytes;
    bool reported = false;
  };
  struct Topic {
    std::string name;
    size_t batch_bytes;
    std::optional<StickyPartitioner> sticky;
    std::vector<LaneId> lanes;
    std::vector<bool> has_leader;
    // The partitions that have a leader, or all partitions if none has one.
    std::vector<PartitionIndex> available;
    std::deque<Waiting> waiting;
    bool reported = false;
  };
  struct RoomWaiter {
    size_t bytes;
    absl::AnyInvocable<void()> room;
  };

  Topic& TopicOf(const std::string& name) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  PartitionIndex Choose(Topic& topic, const ProducerRecord& record, size_t bytes)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Chooses the record's partition and returns its queue. Returns nullopt if the topic's partitions
  // are unknown or do not include the partition that the record names.
  std::optional<LaneId> Route(Topic& topic, const ProducerRecord& record, size_t bytes)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void AddTo(LaneId lane, const RecordView& record, size_t bytes, DeliveryDone&& done,
             absl::FunctionRef<MonotonicTime()> sent_at, uint64_t generation)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void ReportTopic(Topic& topic) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // The options for new batches of the partition.
  BatchLane::Options OptionsOf(const Lane& lane) const;
  void SetUsed(size_t bytes) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    used_.store(bytes, std::memory_order_relaxed);
  }
  // Removes and returns the callbacks of WhenRoom() that can run now. Stops at the first one for
  // which there is not enough space. After Close(), returns all.
  std::vector<absl::AnyInvocable<void()>> TakeRoomWaiters() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void NotifyRoomWaiters(std::vector<absl::AnyInvocable<void()>> waiters);

  const Options options_;
  const Random random_;
  Executor& executor_;
  mutable Mutex mutex_;
  std::deque<Lane> lanes_ ABSL_GUARDED_BY(mutex_);
  std::map<std::string, std::unique_ptr<Topic>> topics_ ABSL_GUARDED_BY(mutex_);
  // The topic of the last record. The next record usually has the same topic.
  Topic* last_topic_ ABSL_GUARDED_BY(mutex_) = nullptr;
  News news_ ABSL_GUARDED_BY(mutex_);
  bool reported_ ABSL_GUARDED_BY(mutex_) = false;
  uint64_t generation_ ABSL_GUARDED_BY(mutex_) = 1;
  // The bytes of the buffer that are in use. It is atomic, so that used(), which is called for
  // every record, can read it without a lock. Only SetUsed() writes it.
  std::atomic<size_t> used_ = 0;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  std::deque<RoomWaiter> room_waiters_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_RECORD_ACCUMULATOR_H_
