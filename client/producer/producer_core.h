#ifndef CONCLAVE_CLIENT_PRODUCER_PRODUCER_CORE_H_
#define CONCLAVE_CLIENT_PRODUCER_PRODUCER_CORE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/base/denial.h"
#include "client/metadata/metadata_cache.h"
#include "client/producer/identity_source.h"
#include "client/producer/partition_queue.h"
#include "client/producer/produce_connection.h"
#include "client/producer/producer.h"
#include "client/producer/record_accumulator.h"
#include "common/base/executor/lifetime.h"

namespace conclave::client {

// Sends the records that RecordAccumulator collects. Everything except Send() runs on the executor.
//
// The core handles only partitions that may have something to send. Such a partition is "ready" and
// is in the list of its leader. It leaves the list when it has nothing to send, and returns after a
// new record, an answer, a new leader, a new producer identity, or a timer.
class Producer::Core : public std::enable_shared_from_this<Producer::Core>,
                       private ProduceConnection::Owner {
 public:
  Core(ProducerOptions options, Transport& transport, Executor& executor, const Random& random);
  ~Core() override;

  // May be called from any thread.
  absl::Status Send(const ProducerRecord& record, DeliveryDone&& done);
  RecordAccumulator& accumulator() { return accumulator_; }

  void Flush(absl::AnyInvocable<void()> done);
  void Close(Duration timeout, absl::AnyInvocable<void()> done);

  void UseTransactions(std::string transactional_id) {
    transactional_id_ = std::move(transactional_id);
  }
  void SetIdentity(const ProducerIdentity& identity) { identity_.Set(identity); }
  void Discard(const absl::Status& why);

 private:
  struct Partition {
    Partition(LaneId lane_id, TopicPartition name, const PartitionQueue::Options& options,
              const Random& random)
        : lane(lane_id), queue(std::move(name), options, random) {}

    const TopicPartition& name() const { return queue.partition(); }

    const LaneId lane;
    PartitionQueue queue;
    // The partition's leader and topic id, according to the metadata.
    std::optional<MetadataCache::Leader> leader;
    TopicId topic_id;
    // True if the partition is in `ready_`, the queue of partitions that may have batches to send.
    bool ready = false;
  };
  struct FlushWait {
    uint64_t generation;
    absl::AnyInvocable<void()> done;
  };

  // ProduceConnection::Owner
  void OnAnswer(const ProduceConnection& from, const ProduceConnection::Item& item,
                const v1::ProducePartitionResult& result) override;
  void OnLost(const ProduceConnection& from, const ProduceConnection::Item& item,
              const absl::Status& status, bool unknown) override;
  void OnRoom() override { Wake(); }

  // Handles a batch that the broker refused or did not answer. `may_have_moved` is true if another
  // broker may be the leader now or soon.
  void Failed(const ProduceConnection& from, const ProduceConnection::Item& item,
              const absl::Status& status, bool unknown, bool may_have_moved);
  // Retries partitions that failed and have a new leader now.
  void RetryMoved(MonotonicTime now);

  // Schedules a call of Pump(). Several calls before it runs have the effect of one.
  void Wake();
  // Does all pending work: collects new records, sends batches, and calls the callbacks of
  // completed ones.
  void Pump();
  // Asks the accumulator which partitions and topics have new records.
  void CollectNews();
  // Updates partitions and leaders from the metadata, and routes or fails the records that wait for
  // metadata. Returns true if a partition may have new records.
  bool Route(MonotonicTime now);
  // Assigns the waiting records of one topic to its partitions. Returns true if a partition may
  // have new records.
  bool RouteTo(const std::string& name, const MetadataCache::Topic& metadata);
  void ServeUnknown(const std::string& name, const MetadataCache::Topic* metadata,
                    MonotonicTime now);
  void UpdateLeaders();
  void FailWaiting(const std::string& name, MonotonicTime sent_until, const absl::Status& why);
  void FailRecord(RecordAccumulator::Waiting waiting, PartitionIndex partition,
                  const absl::Status& why);
  // Looks for brokers that have not answered for some time. If another broker leads one of their
  // partitions now, the core closes the connection and sends the batches to the new leaders.
  void CheckSilentBrokers(MonotonicTime now);
  // Fails the records that cannot be sent because a metadata or producer id request got an
  // authentication or authorization error.
  void FailDenied();
  std::optional<Denial> DenialOf(const Partition& partition) const;
  // Fails records whose delivery timeout is over.
  void Expire(MonotonicTime now);
  void Activate(Partition& partition);
  // Queues the partition for the next request to its leader. A partition without records becomes
  // inactive instead. A partition without a leader triggers a metadata refresh.
  void MakeReady(Partition& partition);
  bool IsIdle(const Partition& partition) const;
  void MakeAllReady();
  // Called when the partition has nothing to send now. Determines when to check it again, and
  // requests a new producer epoch if the partition cannot continue without one.
  void Park(Partition& partition, MonotonicTime now, std::optional<MonotonicTime> ready_at);
  void SendAll(MonotonicTime now);
  // Sends one request with batches of the partitions at the front of `ready`. Returns false if
  // nothing more can be sent now.
  bool SendRequest(std::deque<Partition*>& ready, MonotonicTime now);
  ProduceConnection& ConnectionTo(const MetadataCache::Leader& leader);
  void CollectCompleted(Partition& partition);
  void NotifyCompleted();
  void CheckFlushes();
  uint64_t OldestGeneration() const;
  void ArmTimer();
  void Abort();
  void CloseConnections();

  Partition& PartitionOf(const TopicPartition& name);
  Partition& PartitionOf(LaneId lane) { return *partitions_[lane.value()]; }
  // Returns the reason why nothing can be sent to a partition; OK if no reason is known.
  absl::Status Obstacle(const TopicPartition& partition) const;
  bool hurry() const { return !flushes_.empty(); }

  const ProducerOptions options_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  RecordAccumulator accumulator_;
  MetadataCache metadata_;
  IdentitySource identity_;
  // The producer's transactional.id; empty if the producer is not transactional.
  std::string transactional_id_;
  // The partitions of each topic to which records were sent, by index.
  std::map<std::string, std::vector<LaneId>> topics_;
  // Topics with records that wait for metadata.
  std::set<std::string> waiting_;
  bool metadata_changed_ = false;
  // True if a response has arrived that FailDenied() has not checked for authentication and
  // authorization errors yet.
  bool may_be_denied_ = false;
  // All partitions, indexed by the id of their queue in the RecordAccumulator (LaneId).
  std::vector<std::unique_ptr<Partition>> partitions_;
  // Partitions with records that are not completed.
  std::set<LaneId> active_;
  // The partitions that may have batches to send, by leader. The next request starts at the front.
  std::map<BrokerId, std::deque<Partition*>> ready_;
  // The time of the next check of the partitions that have records but could not send them.
  MonotonicTime recheck_at_ = MonotonicTime::Never();
  // The time of the next check for brokers that have stopped answering.
  MonotonicTime silence_check_at_;
  // When the producer next raises the batch sizes that it has lowered after a batch was too large.
  // The topic's limit may have been raised by then.
  MonotonicTime raise_limits_at_ = MonotonicTime::Never();
  // The earliest time at which a record can expire.
  MonotonicTime expire_at_;
  std::map<BrokerId, std::unique_ptr<ProduceConnection>> connections_;
  // Partitions that wait for a new leader because an attempt failed, with the leader that was known
  // at that time.
  std::map<LaneId, std::optional<MetadataCache::Leader>> failed_;

  struct Completed {
    TopicPartition partition;
    std::shared_ptr<ProduceBatch> batch;
  };
  std::vector<Completed> completed_;
  // The error of the last failed batch; OK after a batch was acknowledged.
  absl::Status last_failure_;

  // The pending calls of Flush(). Each waits for all records that were accepted before the call.
  std::deque<FlushWait> flushes_;

  bool pump_posted_ = false;
  TimerId timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  bool closed_ = false;
  TimerId close_timer_;
  absl::AnyInvocable<void()> close_done_;
  size_t closing_ = 0;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PRODUCER_CORE_H_
