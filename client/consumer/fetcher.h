#ifndef CONCLAVE_CLIENT_CONSUMER_FETCHER_H_
#define CONCLAVE_CLIENT_CONSUMER_FETCHER_H_

#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/consumer/assigned_partitions.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/fetch_connection.h"
#include "client/consumer/truncation_check.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::client {

// Keeps one stream to each broker from which the consumer reads, and adds the fetched records to
// the buffers of the partitions. Returns from a follower to the leader when the follower fails
// (KIP-392).
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class Fetcher : private FetchConnection::Owner {
 public:
  Fetcher(ConsumerContext& context, AssignedPartitions& partitions)
      : context_(context), partitions_(partitions) {}

  // Opens and closes streams until they match the partitions and the metadata.
  void UpdateStreams();
  // Refreshes the metadata if a stream is silent, because its broker may no longer be the leader.
  void CheckSilentStreams();
  MonotonicTime next_silence_check() const;
  // Resumes the streams whose buffers have room again. Call this after records were taken.
  void ThrottleAll();

 private:
  // FetchConnection::Owner
  void OnFetched(FetchConnection& from, fetch_methods::FetchResponse response) override;
  void OnEnded(FetchConnection& from, const absl::Status& status) override;
  void OnMayOpen() override { context_.wake(); }

  // Returns the partitions to fetch, by the broker's address. A partition with a new leader is left
  // out, and is queued for a log truncation check (KIP-320).
  std::map<std::string, FetchConnection::Members> ChooseBrokers();
  void OpenStream(FetchConnection& connection, const FetchConnection::Members& members);
  void HandleFetched(FetchConnection& from, const v1::FetchPartitionResult& result,
                     const Buffer& batches);
  // Reads the partition from its leader for a while, because a follower has failed.
  void ReturnToLeader(const TopicPartition& name, AssignedPartition& partition,
                      const absl::Status& why);
  // Switches all partitions that this stream reads from a follower back to their leaders.
  void ReturnToLeaders(const FetchConnection& from, const absl::Status& why);
  // Returns when to refresh the metadata next, to detect a leader failover behind a stream that has
  // just become silent. Returns Never() if all streams have been silent for a long time.
  MonotonicTime NextFailoverCheck() const;
  // Reopens a silent stream to a follower. Switches to the leaders if the follower has not answered
  // a stream that was opened at `overdue_before` or earlier.
  void ProbeFollower(FetchConnection& connection, MonotonicTime overdue_before);
  void RefreshIfAwaitingFollower();
  void Throttle(FetchConnection& connection);

  ConsumerContext& context_;
  AssignedPartitions& partitions_;
  TruncationCheck truncation_check_{context_, partitions_};
  // The streams to the brokers, by the broker's address.
  std::map<std::string, std::unique_ptr<FetchConnection>> connections_;
  MonotonicTime silence_check_at_;
  MonotonicTime failover_checked_at_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_FETCHER_H_
