#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SETUP_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SETUP_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/bucket_reporter.h"
#include "broker/server/bucket/metadata_barrier.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/bucket.pb.h"

namespace conclave::broker {

// The object with this key has the URL to which the bucket has moved.
inline constexpr char kMoveNote[] = "moved-to";

// Serves one request that gives the cluster a bucket, moves or verifies that bucket, or restores
// the cluster from one.
//
// Not thread-safe; use it on the bucket's executor. The references must outlive it, and it must
// outlive its futures.
class BucketSetup {
 public:
  struct Environment {
    BrokerId self;
    // The current metadata.
    const MetadataImage& image;
    const MetadataBarrier& barrier;
    BucketReporter& reports;
    Transport& transport;
    Executor& executor;
    // Connects to the bucket at `url`. With `is_new`, it first creates the directory of a file://
    // bucket.
    std::function<absl::StatusOr<std::shared_ptr<BucketClientSet>>(const std::string& url,
                                                                   bool is_new)>
        open;
  };

  BucketSetup(Environment environment, Random random)
      : environment_(std::move(environment)), random_(random) {}

  Future<absl::StatusOr<v1::SetBucketResponse>> Set(v1::SetBucketRequest request);
  Future<absl::StatusOr<v1::ProbeBucketResponse>> Probe(v1::ProbeBucketRequest request);
  Future<absl::StatusOr<v1::VerifyBucketResponse>> Verify(v1::VerifyBucketRequest request);

 private:
  // Opens the bucket clients for this request. This object owns the result. Call it at most once.
  absl::StatusOr<BucketClientSet*> Open(const std::string& url, bool is_new = false);
  bucket::BucketClient& client() { return session_->uploads(); }
  std::string NewProbeName();
  absl::Status CheckCluster(const v1::SetBucketRequest& request) const;
  // Asks each active broker to check that it can access the bucket.
  Future<absl::Status> ProbeOnAllBrokers(std::string url, bool may_write);
  // ClaimUnused() and ClaimForRestore() make this cluster the owner of the bucket. They return the
  // owner number, which is the epoch of the ownership.
  Future<absl::StatusOr<int32_t>> ClaimUnused(std::string url);
  Future<absl::StatusOr<int32_t>> ClaimForRestore(const v1::SetBucketRequest& request);
  // Adds the contents of the bucket to `report`, which must have the claim.
  Future<absl::StatusOr<v1::SetBucketResponse>> PlanRestore(const v1::SetBucketRequest& request,
                                                            v1::ReportBucketRequest& report);
  Future<absl::Status> Move(std::string url);
  Future<absl::Status> LeaveMoveNote(std::string old_url, std::string url);
  Future<absl::Status> RequestRebuild(PartitionId id);

  Environment environment_;
  Random random_;
  std::shared_ptr<BucketClientSet> session_;
  // The clients for the address before a move.
  std::shared_ptr<BucketClientSet> old_session_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SETUP_H_
