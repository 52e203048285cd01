#ifndef CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_
#define CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/fetch_buffer.h"
#include "client/consumer/fetch_connection.h"
#include "client/consumer/offset_lookup.h"
#include "client/consumer/replica_choice.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/record_view.h"
#include "common/network/rpc/backoff.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::client {

// Decides where a consumer starts in a partition if it has no position, or if its position is
// beyond the end of the log (auto.offset.reset; by_duration is KIP-1106). The policy does not apply
// to a position below the log start offset: those records were deleted, and the consumer continues
// at the log start offset. With kNone all of these cases are errors.
enum class ResetPolicy { kEarliest, kLatest, kNone, kByDuration };

// The position at which a consumer starts to read a partition.
struct StartAt {
  enum class Kind {
    kPolicy,     // The reset policy decides.
    kOffset,     // At `offset`.
    kEarliest,   // At the log start offset.
    kLatest,     // At the high watermark, so that only new records are read.
    kTimestamp,  // At the first record with this timestamp or a later one, or like kLatest if there
                 // is none.
  };
  Kind kind = Kind::kPolicy;
  Offset offset;
  // Used by kTimestamp, in milliseconds since 1970.
  int64_t timestamp_ms = 0;
  // Used by kOffset: the leader epoch that PositionEpoch() returned for the position. The consumer
  // uses it to find out whether the log was truncated. -1 if it is unknown; then there is no check.
  LeaderEpoch epoch{-1};

  static StartAt Policy() { return {}; }
  static StartAt At(Offset offset, LeaderEpoch epoch = LeaderEpoch(-1)) {
    return {Kind::kOffset, offset, 0, epoch};
  }
  static StartAt Earliest() { return Of(Kind::kEarliest, 0); }
  static StartAt Latest() { return Of(Kind::kLatest, 0); }
  static StartAt Timestamp(int64_t ms) { return Of(Kind::kTimestamp, ms); }

 private:
  static StartAt Of(Kind kind, int64_t ms) { return {kind, Offset(), ms, LeaderEpoch(-1)}; }
};

// An event that a consumer reports to the program, such as a change of its position.
struct ConsumerEvent {
  enum class Kind {
    // The reset policy changed the position from `from` (-1 if there was none) to `to`.
    kReset,
    // Records at the position `from` were deleted, by retention or by DeleteRecords. The consumer
    // continues at the log start offset, `to`, and so skipped `to` - `from` offsets.
    kSkipped,
    // The log was truncated below the position `from`, because a replica that was not in sync
    // became leader. The consumer went back to `to`, the offset up to which the log is unchanged.
    // The records after it are new.
    kTruncated,
    // The broker has skipped the offsets [from, to), which a correct broker never does. Records
    // that
    // compaction has removed cause no event.
    kHole,
    // The topic does not exist, or the leader returned a storage error or a non-retriable error.
    // The consumer tries again. If the leader's error lasts for `final_error_timeout`, Poll()
    // returns it.
    kTrouble,
  };
  Kind kind;
  TopicPartition partition;
  Offset from{-1};
  Offset to{-1};
  // The error that caused the event; OK if there is none.
  absl::Status status;
};

struct ConsumerOptions {
  // Addresses of one or more brokers, as host:port. The consumer finds the other brokers itself.
  std::vector<std::string> bootstrap;
  ResetPolicy reset = ResetPolicy::kLatest;
  // Used by ResetPolicy::kByDuration: the consumer starts with records of this age.
  Duration reset_duration;
  // If true, the consumer gets no records of aborted transactions, and waits for the end of open
  // ones (isolation.level=read_committed). Otherwise it gets all records at once.
  bool read_committed = true;
  // The maximum size in bytes of the records in one fetch response (fetch.max.bytes). Only the last
  // batch in a response may exceed it, so that batches of any size can be read.
  size_t fetch_bytes = size_t{4} << 20;
  // The maximum size in bytes of one partition's records in a fetch response
  // (max.partition.fetch.bytes).
  size_t partition_fetch_bytes = size_t{1} << 20;
  // The maximum size in bytes of records that are fetched from one broker before Poll() asks for
  // them. The consumer stops reading from the broker at this limit, and continues when half of it
  // is free. Records of paused partitions do not count.
  size_t prefetch_bytes = size_t{8} << 20;
  // The time after which a topic that no broker knows counts as missing: Partitions() then fails,
  // and the partitions of a topic that existed before count as deleted.
  Duration unknown_topic_timeout = Duration::Seconds(5);
  // How long the consumer retries a partition after a storage error or an error that is not
  // retriable. Another replica may become leader meanwhile. After this time Poll() returns the
  // error.
  Duration final_error_timeout = Duration::Seconds(30);
  // The maximum age of the cached metadata (metadata.max.age.ms). Partitions that are added to a
  // topic are noticed after this time at the latest.
  Duration metadata_max_age = Duration::Seconds(300);
  // The rack of the consumer, as in the brokers' setting `rack` (client.rack, KIP-392). If a
  // partition's leader is in another rack, the consumer reads from an in-sync follower in this one.
  // It reads from the leader while no such follower works. Empty: it always reads from the leader.
  std::string rack;
  // Receives all events. Called on the executor. The consumer also logs resets and errors.
  std::function<void(const ConsumerEvent&)> on_event;
};

// Returns INVALID_CONFIG for the first option that cannot work. A consumer with such options
// returns this error from every call that can fail.
absl::Status CheckOptions(const ConsumerOptions& options);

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
class Consumer : private FetchConnection::Owner {
 public:
  struct Assignment {
    TopicPartition partition;
    StartAt start;
  };

  Consumer(ConsumerOptions options, Transport& transport, Executor& executor, const Random& random);
  ~Consumer() override;

  // Sets the partitions to read and replaces the previous assignment. A partition that was assigned
  // before keeps its position, its fetched records and its paused state; its `start` is ignored.
  void Assign(const std::vector<Assignment>& partitions);

  // Returns up to `max_records` records as soon as there are any, or none if `deadline` passes
  // first. Only one Poll may run at a time; a second one fails with INVALID_REQUEST.
  //
  // An error means that a partition needs a decision of the user. Poll first returns the fetched
  // records of this partition that the log still has, and then the error once. The partition is not
  // read until it is repositioned with Seek(), or removed with Assign(). The errors are:
  //
  // OFFSET_OUT_OF_RANGE and LOG_TRUNCATED with the policy kNone; UNKNOWN_TOPIC_OR_PARTITION if the
  // topic was deleted; and every storage error or error that is not retriable, if it lasted for
  // `final_error_timeout`.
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
  // Ends a pause. Returns false if the partition is not assigned.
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
  struct Partition {
    enum class State { kNeedsPosition, kLookingUp, kFetching, kFailed };
    State state = State::kNeedsPosition;
    StartAt start;
    FetchBuffer buffer;
    bool paused = false;
    // The id of the topic for which the position is valid; empty until the topic was found.
    TopicId topic_id;
    // True after the consumer reported that the topic does not exist.
    bool reported_missing = false;
    // Increases whenever the position is set or checked, and after an error of the partition.
    // Answers to requests of an older generation are ignored.
    uint64_t generation = 0;
    // The leader epoch whose log is known to contain the position; nullopt if it is unknown. The
    // epoch of the last record before the position would not do: in a compacted log that epoch may
    // end earlier, and the check would report a truncation.
    std::optional<LeaderEpoch> epoch;
    // True while the consumer asks the leader whether its log contains the position.
    bool checking = false;
    // True while the reset policy determines a new position. `reset_from` is the previous position,
    // -1 if there was none. `reset_reason` is the reason for the reset.
    bool resetting = false;
    Offset reset_from{-1};
    absl::Status reset_reason;
    // Set while the consumer looks up the end of the log in order to begin there.
    struct EndLookup {
      MonotonicTime started_at;
      // The time of `started_at` on the wall clock, in milliseconds since 1970.
      int64_t started_ms = 0;
      // True if the leader answered late, so that the position is looked up by time instead.
      bool by_time = false;
    };
    std::optional<EndLookup> end_lookup;
    MonotonicTime not_before;
    Backoff pause{Duration::Milliseconds(20), Duration::Seconds(1)};
    ReplicaChoice replica;
    std::optional<Offset> high_watermark;
    // The time since which the leader has answered only with storage errors or with errors that are
    // not retriable.
    std::optional<MonotonicTime> refused_since;
    // Set if `state` is kFailed and Poll() has not returned the error yet.
    std::optional<absl::Status> failure;
    // A denial that Poll() has not returned yet, or OK.
    absl::Status denial;
  };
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

  // FetchConnection::Owner
  void OnFetched(FetchConnection& from, fetch_methods::FetchResponse response) override;
  void OnEnded(FetchConnection& from, const absl::Status& status) override;
  void OnMayOpen() override { Wake(); }

  // Schedules a call of Serve().
  void Wake();
  void Serve();
  void CheckTopics();
  // Fails the partition and returns true if its topic was deleted.
  bool CheckDeleted(const TopicPartition& name, Partition& partition,
                    const MetadataCache::Topic& topic);
  void LookUp();
  void LookUp(const TopicPartition& name, Partition& partition);
  void HandleLookupResult(const TopicPartition& name, uint64_t generation,
                          absl::StatusOr<OffsetAnswer> answer);
  void Reset(const TopicPartition& name, Partition& partition, const absl::Status& why);
  void Skip(const TopicPartition& name, Partition& partition, const OffsetAnswer& bounds);
  void SetByPolicy(const TopicPartition& name, Partition& partition, const OffsetAnswer& answer);
  void SetPosition(Partition& partition, Offset position, LeaderEpoch epoch);
  void Fail(const TopicPartition& name, Partition& partition, absl::Status why);
  // Lets Poll() return the denial, and pauses the requests of the partition.
  void Deny(Partition& partition, const absl::Status& denial);
  // Returns a denial that Poll() must return, or OK. It counts for all partitions of its topic.
  absl::Status TakeDenial();
  void UpdateStreams();
  // Refreshes the metadata if a stream is silent, because its broker may no longer be the leader.
  void CheckSilentStreams();
  // A request that asks a broker whether its log contains the positions of some partitions.
  struct Check {
    v1::OffsetsForLeaderEpochRequest request;
    FetchConnection::Members members;
  };
  void AddCheck(const TopicPartition& name, Partition& partition, LeaderEpoch leader, Check& check);
  void SendCheck(const std::string& endpoint, Check check);
  void HandleCheckResult(const FetchConnection::Members& members,
                         const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer);
  void HandleEpochEnd(const TopicPartition& name, Partition& partition, LeaderEpoch leader,
                      const v1::EpochEnd& end);
  void HandleTruncation(const TopicPartition& name, Partition& partition, LeaderEpoch leader,
                        Offset end);
  void OpenStream(FetchConnection& connection, const FetchConnection::Members& members);
  void HandleFetched(FetchConnection& from, const v1::FetchPartitionResult& result,
                     const Buffer& batches);
  void HandleError(const TopicPartition& name, Partition& partition, const absl::Status& status);
  // Reads the partition from its leader for a while, because a follower has failed.
  void ReturnToLeader(const TopicPartition& name, Partition& partition, const absl::Status& why);
  // Calls ReturnToLeader() for all partitions of the stream that its broker follows.
  void ReturnToLeaders(const FetchConnection& from, const absl::Status& why);
  // Opens a silent stream to a follower again. Leaves the follower if it has not answered a stream
  // that was opened at `overdue_before` or earlier.
  void ProbeFollower(FetchConnection& connection, MonotonicTime overdue_before);
  void RefreshIfAwaitingFollower();
  void Throttle(FetchConnection& connection);
  void ServePoll();
  std::vector<PartitionRecords> TakeRecords(size_t max_records);
  void ServePartitions();
  void ArmTimer();
  void Report(ConsumerEvent event);
  Partition* Find(const TopicPartition& partition);
  const Partition* Find(const TopicPartition& partition) const;

  const ConsumerOptions options_;
  const absl::Status options_error_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  MetadataCache metadata_;
  OffsetLookup lookup_;
  std::map<TopicPartition, Partition> partitions_;
  // The streams to the brokers, by the broker's address.
  std::map<std::string, std::unique_ptr<FetchConnection>> connections_;
  // The partition that the next Poll() reads first, so that all partitions get a turn.
  TopicPartition first_to_poll_;
  std::optional<PendingPoll> poll_;
  std::list<PendingPartitions> asked_partitions_;
  uint64_t last_generation_ = 0;
  MonotonicTime silence_check_at_;
  bool serve_posted_ = false;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_CONSUMER_H_
