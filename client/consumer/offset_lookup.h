#ifndef CONCLAVE_CLIENT_CONSUMER_OFFSET_LOOKUP_H_
#define CONCLAVE_CLIENT_CONSUMER_OFFSET_LOOKUP_H_

#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::client {

struct OffsetQuery {
  TopicPartition partition;
  v1::OffsetSpec spec = v1::OFFSET_SPEC_LATEST;
  // The timestamp to search for with OFFSET_SPEC_TIMESTAMP, in milliseconds since 1970.
  int64_t timestamp_ms = 0;
};

struct OffsetAnswer {
  // The offset that was asked for; -1 if no record has the timestamp or a later one.
  Offset offset{-1};
  int64_t timestamp_ms = -1;
  // The bounds of the partition's log, as the leader reported them.
  Offset log_start;
  Offset high_watermark;
  Offset log_end;
  // The leader epoch of the broker that answered.
  LeaderEpoch leader_epoch{-1};
};

// Asks the leaders of partitions for offsets. Combines the queries for one leader into one request,
// and retries until the leader answers or the deadline passes. All methods and callbacks run on the
// executor. All references must outlive the object.
class OffsetLookup {
 public:
  using Done = absl::AnyInvocable<void(absl::StatusOr<OffsetAnswer>)>;

  // With `read_committed`, the latest offset is the one below which all transactions have ended.
  OffsetLookup(MetadataCache& metadata, Transport& transport, Executor& executor,
               const Random& random, bool read_committed);
  ~OffsetLookup();

  // Looks up an offset. Retries until `deadline`, and then passes the last error to `done`. Fails
  // earlier after an error that is not retriable, or after 30 seconds of storage errors.
  void Ask(OffsetQuery query, MonotonicTime deadline, Done done);
  // Resumes the waiting lookups. Call this when the metadata has changed.
  void Wake();

 private:
  struct Pending {
    OffsetQuery query;
    MonotonicTime began_at;
    MonotonicTime deadline;
    Done done;
    bool asking = false;
    MonotonicTime not_before;
    Backoff pause;
    absl::Status last_error;
    // The time since which the leader has answered with nothing but storage errors.
    std::optional<MonotonicTime> damaged_since = {};
  };
  using Entry = std::list<Pending>::iterator;

  void Step();
  // Sets `last_error` if the metadata shows why the partition has no leader.
  void CheckMetadata(Pending& pending);
  static bool IsFinal(const Pending& pending, MonotonicTime now);
  void Answered(const std::vector<Entry>& entries, absl::StatusOr<v1::ListOffsetsResponse> answer);
  void HandleError(Entry entry, const absl::Status& status);
  void Finish(Entry entry, absl::StatusOr<OffsetAnswer> answer);

  const bool read_committed_;
  MetadataCache& metadata_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  std::list<Pending> pending_;
  bool step_posted_ = false;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_OFFSET_LOOKUP_H_
