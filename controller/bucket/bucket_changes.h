#ifndef CONCLAVE_CONTROLLER_BUCKET_BUCKET_CHANGES_H_
#define CONCLAVE_CONTROLLER_BUCKET_BUCKET_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// The controller's rules for the bucket of the cluster
// (docs/decisions/0080-tiers-in-the-broker.md). The controller never talks to the store. Brokers do
// that, and report the results.

// Updates the pointers to the manifests of tiered partitions. Each proposal gets its own result;
// see CheckTierCommit().
absl::StatusOr<Change<v1::CommitTiersResponse>> CommitTiers(const MetadataImage& image,
                                                            const v1::CommitTiersRequest& request,
                                                            Now now);

// Stores what a broker reports: a new bucket, a new ownership claim, a restore, whether the bucket
// lacks objects, or that the objects of purged topics are deleted. It is safe to repeat a request.
absl::StatusOr<Change<v1::ReportBucketResponse>> ReportBucket(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ReportBucketRequest& request, Now now);

// Asks the brokers to upload all pending data (a flush), or detaches the bucket from the cluster.
// For detaching, the responses in `brokers` must list the brokers' logs.
absl::StatusOr<Change<v1::AlterBucketResponse>> AlterBucket(const MetadataImage& image,
                                                            const BrokerAnswers& brokers,
                                                            const v1::AlterBucketRequest& request,
                                                            Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BUCKET_BUCKET_CHANGES_H_
