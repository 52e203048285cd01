#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_CALL_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_CALL_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/append_and_await.h"
#include "broker/partition/replica/pending_replicas.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/streams/copy_pace.h"
#include "broker/server/services/decompression_limiter.h"
#include "broker/server/services/partition_lookup.h"
#include "broker/server/services/recompression_queue.h"
#include "broker/server/services/verification_queue.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/data/record/batch_check.h"
#include "common/network/rpc/permissions.h"
#include "common/network/rpc/produce_payloads.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// One produce request. It checks each batch and appends it to the log of its partition. It responds
// when the batch is committed (acks=all), or after the append (acks=1 and acks=0). If an idempotent
// producer sends a batch again, the response contains the offsets of the stored batch.
//
// Not thread-safe; use it on the shard's executor.
class ProduceCall : public std::enable_shared_from_this<ProduceCall> {
 public:
  struct Context {
    // See FindLeaderForUpdate() and ReplicaSet::FindForUpdate().
    std::function<absl::StatusOr<ReplicaHandle>(const PartitionName&, Permissions&)> find_leader;
    std::function<ReplicaHandle(const PartitionId&)> find_replica;
    // Returns PartitionRecord.undelete_epoch.
    std::function<std::optional<LeaderEpoch>(const PartitionId&)> undelete_epoch_of;
    Executor& executor;
    // Only tests without transactions leave this out.
    VerificationQueue* verifications = nullptr;
    // This may be missing only in tests whose topics have no compression.type.
    RecompressionQueue* recompressions = nullptr;
    // The call reports to this object how long a request with acks=all took. May be nullptr.
    CopyPace* copy_pace = nullptr;
    std::shared_ptr<DecompressionLimiter> decompressions = std::make_shared<DecompressionLimiter>();
  };
  using Answer = std::function<void(v1::ProduceResponse)>;

  // Calls `answer` once, possibly before this returns. `context` must exist until then. Returns the
  // size of the batches that wait in memory until their logs can take them. `user` comes from
  // AccountOf().
  static size_t Start(const Context& context, produce_methods::ProduceRequest request,
                      Permissions& permissions, Answer answer, std::string user = {});

  // Use Start() instead.
  ProduceCall(const Context& context, produce_methods::ProduceRequest request, Answer answer);

 private:
  struct Wait {
    PartitionId id;
    std::optional<replication::AppendId> append;
    Offset base_offset;
    // The batches in the RecompressionQueue, in their order.
    std::vector<RecompressionQueue::Ticket> recompressing;
    // The batches that wait until the log can take them, in their order.
    std::vector<ProducedBatch> unappended;
    // The transaction that the coordinator has verified for this partition.
    std::optional<int32_t> transaction_number;
    // See ProduceRequest.strict_first_sequence.
    bool is_strict = false;
  };

  void Run(Permissions& permissions);
  // Appends the records of one partition. The caller writes a returned error into the result. With
  // acks=all, Completed() sets the base offset later.
  absl::Status ProduceOne(const v1::ProducePartition& partition, int index,
                          Permissions& permissions);
  // Calls CheckProduced(), unless the checks of this request or of its user have taken too long
  // already.
  absl::StatusOr<ProducedBatch> CheckInTime(const Buffer& batch, const ProduceLimits& limits);
  absl::Status CheckTopicAndAcks(const Replica& replica) const;
  absl::Status CheckTransactionalRequest(Permissions& permissions) const;
  // Stores a checked batch, if necessary after its conversion to the codec of the topic.
  absl::Status Accept(Replica& replica, const ProducedBatch& batch, int index);
  void Recompressed(int index, const absl::StatusOr<ProducedBatch>& batch);
  // Stores a transactional batch, if necessary after its verification.
  absl::Status StoreInTransaction(Replica& replica, const ProducedBatch& batch, int index);
  void Verified(int index, const VerificationQueue::Result& result);
  // Returns OK if a marker is certain to follow the batch, if it is appended now.
  absl::Status CheckTransaction(const Replica& replica, const BatchHeader& header, int index) const;
  absl::Status Store(Replica& replica, const ProducedBatch& batch, int index);
  // These three are the callbacks of AppendAndAwait() for the oldest waiting batch of a partition.
  absl::StatusOr<PreparedAppend> Prepare(int index, const Replica& replica);
  void Appended(int index, const absl::StatusOr<AppendedBatch>& appended);
  void Completed(int index, const absl::Status& status);
  int32_t TimeoutMs() const;
  void TimeOut(int32_t timeout_ms);
  void Finish();

  const Context& context_;
  const MonotonicTime start_ = context_.executor.clock().Now();
  v1::ProduceRequest request_;
  // The batches of the partitions, until they are checked.
  std::vector<Buffer> batches_;
  Answer answer_;
  std::string user_;
  v1::ProduceResponse response_;
  std::vector<Wait> waits_;
  // Counts the batches without a result, and Run() until it has started all of them.
  int waiting_ = 1;
  size_t unappended_bytes_ = 0;
  // The time of all checks of batches, and of the longest one.
  Duration check_time_;
  Duration longest_check_;
  std::optional<TimerId> timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_CALL_H_
