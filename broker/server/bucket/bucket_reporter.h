#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_REPORTER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_REPORTER_H_

#include <cstdint>
#include <deque>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/failover_caller.h"
#include "conclave/internal/bucket_peer.pb.h"

namespace conclave::broker {

// Sends what a broker has done in the bucket to the active controller. It collects the commits of
// many partitions into one request.
//
// Not thread-safe; use it on `executor`. The references must outlive it. Destroy it after the
// executor has stopped.
class BucketReporter {
 public:
  BucketReporter(FailoverCaller& controllers, Executor& executor)
      : controllers_(controllers), executor_(executor) {}

  // Commit() and Report() ask the controller to store a change of the bucket in the metadata. Even
  // after an error, the controller may still make the change.
  Future<absl::Status> Commit(uint64_t bucket_id, const PartitionId& id, const TierCommit& commit);
  Future<absl::Status> Report(v1::ReportBucketRequest request);

 private:
  struct Waiting {
    uint64_t bucket_id = 0;
    v1::TierProposal proposal;
    Future<absl::Status>::Promise result;
  };

  void SendCommits();

  FailoverCaller& controllers_;
  Executor& executor_;
  std::deque<Waiting> waiting_;
  bool is_sending_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_REPORTER_H_
