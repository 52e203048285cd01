#ifndef CONCLAVE_TOOLS_REDRIVE_RANGE_READER_H_
#define CONCLAVE_TOOLS_REDRIVE_RANGE_READER_H_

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
  // Returns the start and end offsets of the partition. The first result for each partition is
  // cached.
  absl::StatusOr<Bounds> BoundsOf(const client::TopicPartition& partition);
  // Checks a saved `position` for log truncation since the leader epoch `epoch`. Returns
  // `position`, or a lower offset if the log was truncated below it.
  absl::StatusOr<Offset> CheckPosition(const client::TopicPartition& partition, Offset position,
                                       LeaderEpoch epoch);
  // Returns the records in the offset range `range`, which must lie within BoundsOf(). If they are
  // large, it lowers `range.end`.
  absl::StatusOr<std::vector<v1::Record>> Read(const client::TopicPartition& partition,
                                               Bounds& range);
  // Returns the record at `offset`; nullopt if the log has no record there. Once a read has timed
  // out, it waits at most two seconds, because a lost object can have many records.
  absl::StatusOr<std::optional<v1::Record>> Find(const client::TopicPartition& partition,
                                                 Offset offset);

 private:
  absl::StatusOr<std::vector<v1::Record>> ReadWithin(Duration timeout,
                                                     const client::TopicPartition& partition,
                                                     Bounds& range);
  // Returns the consumer's next offset in the partition; -1 if it does not read the partition.
  Offset PositionIn(const client::TopicPartition& partition);

  DataSession session_;
  std::map<client::TopicPartition, Bounds> bounds_;
  bool has_timed_out_ = false;
  // True if the consumer cannot read the record at its position.
  bool is_stuck_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_RANGE_READER_H_
