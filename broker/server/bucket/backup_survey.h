#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BACKUP_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BACKUP_SURVEY_H_

#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/image.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/bucket.pb.h"

namespace conclave::broker {

// Finds the newest uploaded manifest of each partition in `request.backup`, and adds pointers to
// these manifests to `request`. Returns a summary of what a restore into the cluster of `image`
// would recover. The pointers list all leader epochs, until ChooseRestoreCut() has used them. The
// references must outlive the future.
Future<absl::StatusOr<v1::SetBucketResponse>> SurveyBackup(bucket::BucketClient& client,
                                                           const MetadataImage& image,
                                                           v1::ReportBucketRequest& request);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BACKUP_SURVEY_H_
