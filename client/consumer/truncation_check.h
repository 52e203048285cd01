#ifndef CONCLAVE_CLIENT_CONSUMER_TRUNCATION_CHECK_H_
#define CONCLAVE_CLIENT_CONSUMER_TRUNCATION_CHECK_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/assigned_partitions.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/fetch_connection.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::client {

// Asks a new leader whether its log contains the records that the consumer has read (KIP-320). If
// it does not, the position moves back, or the partition fails with LOG_TRUNCATED.
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class TruncationCheck {
 public:
  TruncationCheck(ConsumerContext& context, AssignedPartitions& partitions)
      : context_(context), partitions_(partitions) {}

  // Adds a partition to the next request for the leader at `endpoint`. The leader epoch of its
  // position must be known. `partition.checking` is true until the answer arrives.
  void Add(const TopicPartition& name, AssignedPartition& partition, LeaderEpoch leader,
           const std::string& endpoint);
  // Sends one request to each leader for which partitions were added.
  void Send();

 private:
  struct Check {
    v1::OffsetsForLeaderEpochRequest request;
    FetchConnection::Members members;
  };

  void SendCheck(const std::string& endpoint, Check check);
  void HandleCheckResult(const FetchConnection::Members& members,
                         const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer);
  void HandleEpochEnd(const TopicPartition& name, AssignedPartition& partition, LeaderEpoch leader,
                      const v1::EpochEnd& end);
  void HandleTruncation(const TopicPartition& name, AssignedPartition& partition,
                        LeaderEpoch leader, Offset end);

  ConsumerContext& context_;
  AssignedPartitions& partitions_;
  std::map<std::string, Check> unsent_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_TRUNCATION_CHECK_H_
