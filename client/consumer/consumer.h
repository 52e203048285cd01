#ifndef CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_
#define CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_

#include <cstddef>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/assigned_partitions.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/consumer_options.h"
#include "client/consumer/fetcher.h"
#include "client/consumer/offset_lookup.h"
#include "client/consumer/position_finder.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_view.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// Consecutive records of one partition, in order and without duplicates. The next PartitionRecords
// of the partition continue where these end. The record views are valid as long as this object
// exists.
struct PartitionRecords {
  TopicPartition partition;
  std::vector<RecordView> records;
  // The consumer's position after these records.
  Offset next;
  std::vector<std::shared_ptr<const BatchReader>> keep;
};

// Reads the partitions that the user assigns. Members of a consumer group use GroupConsumer, which
// assigns the partitions of the group.
//
// The consumer has one stream to each broker, for all partitions that the broker leads. It opens
// the stream again, at the current positions, when the assignment or a leader changes or when the
// stream breaks. With ConsumerOptions::rack, a stream also carries partitions that the broker
// follows. An error of a follower only makes the consumer ask the leader.
//
// The only error of a broker that changes a position is OFFSET_OUT_OF_RANGE, after the consumer has
// confirmed it with the bounds of the log. If the position is below the log start offset, the
// consumer continues there (kSkipped). If the position is beyond the end, the reset policy decides
// (kReset). The policy also decides if there is no position. If a topic was deleted and created
// again, kLatest reads the new topic from its beginning, because all its records are newer than the
// consumer's position.
//
// After a change of leader the consumer asks the new leader whether its log is identical up to the
// position (KIP-320), before it fetches anything. If it is not, the consumer goes back to the
// offset where the logs differ and reports kTruncated. With the policy kNone, the partition fails
// with LOG_TRUNCATED instead.
//
// Call all methods on the executor. Callbacks run on it, too. Destroy the consumer either on the
// executor, but not from one of its callbacks, or after the executor has stopped. The transport and
// the executor must outlive the consumer.
//
//   Consumer consumer(options, transport, executor, random);
//   consumer.Assign({{{"t", PartitionIndex(0)}, StartAt::Earliest()}});
//   consumer.Poll(500, clock.Now() + Duration::Seconds(1), [](Consumer::PollResult result) {
//     for (const PartitionRecords& part : *result) Use(part);  // And Poll again.
//   });
class Consumer {
 public:
  using Assignment = AssignedPartitions::Assignment;

  Consumer(ConsumerOptions options, Transport& transport, Executor& executor, const Random& random);
  ~Consumer();

  // Sets the partitions to read and replaces the previous assignment. A partition that was assigned
  // before keeps its position, its fetched records and its paused state; its `start` is ignored.
  // If a partition is listed twice, its first entry counts.
  void Assign(const std::vector<Assignment>& partitions);

  // Returns up to `max_records` records as soon as there are any, or none if `deadline` passes
  // first. Only one Poll may run at a time; a second one fails with INVALID_REQUEST.
  //
  // An error means that a partition needs a decision of the user. Poll first returns the fetched
  // records of this partition that the log still has, and then the error once. The partition is not
  // read until it is repositioned with Seek(), or removed with Assign(). The errors are:
  //
  // OFFSET_OUT_OF_RANGE and LOG_TRUNCATED with the policy kNone; UNKNOWN_TOPIC_OR_PARTITION if the
  // topic was deleted; and every error that is not retriable, if it lasted for
  // `final_error_timeout`.
  //
  // Poll also returns a STORAGE_ERROR each time it has lasted for `final_error_timeout`. The
  // consumer keeps trying, and continues by itself when the disk or the bucket works again.
  //
  // A malformed batch, whose records cannot be read, causes such an error, too. The consumer does
  // not skip these records by itself. UnreadableRecordsOf() returns the offsets of the records, and
  // Seek() to the offset after them skips them.
  //
  // If the cluster refuses the login or denies a topic, Poll() returns that error at once. The
  // partitions keep their positions. The consumer tries again every second, and Poll() returns each
  // new denial. Other topics continue meanwhile.
  using PollResult = absl::StatusOr<std::vector<PartitionRecords>>;
  void Poll(size_t max_records, MonotonicTime deadline, absl::AnyInvocable<void(PollResult)> done);
  // Ends a running Poll() without calling its callback. The records stay for the next Poll().
  void CancelPoll();

  // Sets the position of a partition and drops its fetched records. Returns false if the partition
  // is not assigned.
  bool Seek(const TopicPartition& partition, StartAt start);
  // Returns true if Poll() has returned an error for the partition and it has not been repositioned
  // since.
  bool HasFailed(const TopicPartition& partition) const;
  // Returns the offset of the next record that Poll() will return; nullopt if the partition is not
  // assigned, has no position yet, or has failed.
  std::optional<Offset> Position(const TopicPartition& partition) const;
  // Returns the leader epoch for which the position was confirmed, or -1 if it is unknown. Store it
  // together with the position (see StartAt::epoch).
  LeaderEpoch PositionEpoch(const TopicPartition& partition) const;
  // Returns the high watermark of the partition, as far as the consumer knows it; nullopt before
  // the first answer of a broker.
  std::optional<Offset> HighWatermark(const TopicPartition& partition) const;

  // Stops fetching a partition. Poll() returns no records of it until Resume(). Returns false if
  // the partition is not assigned.
  bool Pause(const TopicPartition& partition);
  // Resumes fetching a paused partition. Returns false if the partition is not assigned.
  bool Resume(const TopicPartition& partition);

  // Looks up an offset of any partition: the log start offset, the high watermark, or the offset
  // that belongs to a timestamp. Retries until `deadline`, unless an error is not retriable or a
  // storage error lasts for 30 seconds.
  void ListOffsets(OffsetQuery query, MonotonicTime deadline, OffsetLookup::Done done);

  // Returns the partitions of a topic. Fails with UNKNOWN_TOPIC_OR_PARTITION if no broker has known
  // the topic for `unknown_topic_timeout`, with UNSUPPORTED_VERSION if the bootstrap addresses do
  // not belong to brokers, and with REQUEST_TIMED_OUT after `deadline`.
  using PartitionsDone = absl::AnyInvocable<void(absl::StatusOr<std::vector<PartitionIndex>>)>;
  void Partitions(const std::string& topic, MonotonicTime deadline, PartitionsDone done);

 private:
  struct PendingPoll {
    size_t max_records;
    MonotonicTime deadline;
    absl::AnyInvocable<void(PollResult)> done;
    TimerId timer;
  };
  struct PendingPartitions {
    std::string topic;
    MonotonicTime asked_at;
    MonotonicTime deadline;
    PartitionsDone done;
  };

  // Schedules a call of Serve().
  void Wake();
  void Serve();
  void ServePoll();
  std::vector<PartitionRecords> TakeRecords(size_t max_records);
  void ServePartitions();
  void ArmTimer();

  ConsumerContext context_;
  const absl::Status options_error_;
  OffsetLookup lookup_;
  AssignedPartitions partitions_{context_};
  PositionFinder positions_{context_, partitions_, lookup_};
  Fetcher fetcher_{context_, partitions_};
  // The partition that the next Poll() reads first, so that no partition starves.
  TopicPartition first_to_poll_;
  std::optional<PendingPoll> poll_;
  std::list<PendingPartitions> asked_partitions_;
  bool serve_posted_ = false;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_
