#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_CONTEXT_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_CONTEXT_H_

#include <cstdint>
#include <memory>
#include <utility>

#include "broker/partition/leadership/leadership.h"
#include "broker/server/bucket/bucket_service.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Holds the objects that the uploader of one partition and its helpers share. The references must
// outlive it.
struct UploadContext {
  // Runs `work` with the TierWriterRegistry of the bucket, on the bucket's executor.
  template <class Result, class Work>
  Future<Result> Call(Work work) const {
    return bucket.Change<Result>(executor, bucket_id,
                                 [work = std::move(work)](BucketService::Opened& opened) mutable {
                                   return work(opened.writers);
                                 });
  }

  std::unique_ptr<Leadership> leadership;
  const MetadataImage& image;
  BucketService& bucket;
  // The shard's executor.
  Executor& executor;
  uint64_t bucket_id = 0;
  // The epochs under which this leader writes to the bucket. `authority.owner` is 0 if the cluster
  // may only read the bucket.
  TierAuthority authority;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_CONTEXT_H_
