#ifndef CONCLAVE_BROKER_LINK_COPY_PARTITION_COPY_H_
#define CONCLAVE_BROKER_LINK_COPY_PARTITION_COPY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/copy_progress.h"
#include "broker/link/copy/copy_target.h"
#include "broker/link/copy/log_pair.h"
#include "broker/link/copy/shard_source.h"
#include "broker/link/source/retry_state.h"
#include "broker/link/source/source_fetch.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/link_state.h"
#include "conclave/v1/link_records.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::link {

// Copies one partition from the source during one leadership, and notices when the logs differ
// (docs/decisions/0081-links.md). It starts at once, and retries after each error until it is
// destroyed. It gets the time, the log and the network only through interfaces.
//
// Not thread-safe; use it on `executor`. The references must outlive it.
class PartitionCopy {
 public:
  struct Setup {
    std::string topic;
    // See LinkedTopicRecord.source_topic_id.
    std::string source_topic_id;
    int32_t partition = 0;
    CopyTarget& target;
    Executor& executor;
    // Returns an error while the broker lacks the login of the link.
    std::function<absl::StatusOr<std::shared_ptr<ShardSource>>()> source;
    // The copy adds the size of each fetch to this counter.
    uint64_t& fetched_bytes;
  };

  explicit PartitionCopy(Setup setup) : setup_(std::move(setup)), running_(Run()) {}

  // Sets all fields except those that name the partition and its leader epoch.
  v1::CopyReport Report() const;

 private:
  MonotonicTime Now() const { return setup_.executor.clock().Now(); }
  bool IsIdle() const { return target_.is_paused() || IsStopped(target_.record().state()); }
  bool MayCopy() const {
    return !target_.is_paused() && target_.record().state() == v1::COPY_STATE_COPYING;
  }

  Future<bool> Run();
  Future<absl::Status> Attempt();
  // Returns OK if the source continues the log of the copy.
  Future<absl::Status> CheckSource(const LogPair& logs);
  // Copies until an error occurs, or until the state of the partition or of the link changes.
  Future<absl::Status> Follow(ShardSource& source, const LogPair& logs);
  // Returns the size of the largest batch.
  Future<absl::StatusOr<size_t>> Append(const FetchedRecords& fetched, Offset from);
  // Returns an error if the source may have removed tombstones that the copy needs.
  absl::Status CheckTombstones(const CopyLog& log, bool has_gaps);
  // These functions decide to stop the partition, and return the reason as an error.
  absl::Status Stop(v1::CopyState state, const std::string& problem);
  absl::Status StopAsDiverged(const std::string& difference);
  Future<absl::Status> StoreStop();

  const Setup setup_;
  CopyTarget& target_ = setup_.target;
  CopyProgress progress_{Now()};
  RetryState retries_;
  std::optional<int32_t> agreed_source_epoch_;
  std::optional<LeaderEpoch> last_copied_epoch_;
  std::optional<MonotonicTime> source_is_short_since_;
  // The last time at which the log had no records, and so needed no tombstones.
  std::optional<MonotonicTime> empty_at_;
  // A decision to stop that the metadata does not have yet.
  std::optional<std::pair<v1::CopyState, std::string>> stop_;
  std::optional<Future<absl::Status>> renewal_;
  Future<bool> running_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_PARTITION_COPY_H_
