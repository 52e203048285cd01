#ifndef CONCLAVE_TOOLS_CLI_QUEUE_RANGE_READER_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_RANGE_READER_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "conclave/v1/records.pb.h"
#include "tools/cli/session/data_session.h"

namespace conclave::tools {

// Reads committed records at given offsets. Ascending reads of one partition share a stream. Each
// method waits for its result, for about `timeout` at most. Not thread-safe.
class RangeReader {
 public:
  struct Bounds {
    Offset begin;
    Offset end;
    // The epoch of the leader that has reported the bounds.
    LeaderEpoch leader_epoch{-1};
  };

  RangeReader(const ClusterAccess& access, Duration timeout);

  DataSession::Indexes Partitions(const std::string& topic) { return session_.Partitions(topic); }
  // Returns the bounds that the log had at the first call for this partition.
  absl::StatusOr<Bounds> BoundsOf(const client::TopicPartition& partition);
  // Returns a stored position, or a lower offset if the log was truncated below it after `epoch`.
  absl::StatusOr<Offset> CheckPosition(const client::TopicPartition& partition, Offset position,
                                       LeaderEpoch epoch);
  // Returns the records that exist in a range within BoundsOf().
  absl::StatusOr<std::vector<v1::Record>> Read(const client::TopicPartition& partition,
                                               Bounds range);
  // Returns nullopt if the log has no record at the offset.
  absl::StatusOr<std::optional<v1::Record>> Find(const client::TopicPartition& partition,
                                                 Offset offset);

 private:
  // Returns -1 if the consumer does not read the partition.
  Offset PositionIn(const client::TopicPartition& partition);

  DataSession session_;
  std::map<client::TopicPartition, Bounds> bounds_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_RANGE_READER_H_
