#ifndef CONCLAVE_BROKER_SERVER_BUCKET_RESTORE_CUT_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_RESTORE_CUT_H_

#include "absl/status/status.h"
#include "common/base/executor/future.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/bucket.pb.h"

namespace conclave::broker {

// Chooses the cut from which the groups of a restored cluster start, among the cuts of the owners
// up to `last`. `request` and `response` must have the result of SurveyBackup(). The function adds
// the cut to both, and undoes the deletions after it. The references must outlive the future.
//
// If no cut is consistent, the operator must choose, and the result is POLICY_VIOLATION.
Future<absl::Status> ChooseRestoreCut(bucket::BucketClient& client, bucket::OwnerNumber last,
                                      v1::CutChoice choice, v1::ReportBucketRequest& request,
                                      v1::SetBucketResponse& response);

// Returns the cut of a restore in the form in which the new owner stores it. That cut is always
// consistent, so a second restore never looks at older cuts, whose offsets now mean other records.
v1::BackupCut FirstCutOfNewOwner(v1::BackupCut restored);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_RESTORE_CUT_H_
