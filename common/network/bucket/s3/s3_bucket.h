#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_BUCKET_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_BUCKET_H_

#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/s3/credential_cache.h"
#include "common/network/http_client/http_client.h"

namespace conclave::bucket {

// A bucket in Amazon S3 or in a compatible store. Each object is written with one request.
class S3Bucket : public Bucket {
 public:
  // `worker` computes checksums and signatures. All references must outlive this object. Destroy it
  // after `worker` has stopped and `http` can call no more callbacks.
  S3Bucket(S3Address address, CredentialCache& credentials, HttpClient& http, Executor& worker)
      : address_(std::move(address)), credentials_(credentials), http_(http), worker_(worker) {}

  void Send(BucketRequest request, Done done) override;

 private:
  absl::StatusOr<HttpCall> Prepare(const BucketRequest& request) const;
  absl::StatusOr<BucketResponse> Interpret(const BucketRequest& request,
                                           absl::StatusOr<HttpAnswer> answer);
  // Returns `error`, with its message prefixed by a description of the request and the bucket.
  absl::Status Named(const BucketRequest& request, const absl::Status& error) const;

  const S3Address address_;
  CredentialCache& credentials_;
  HttpClient& http_;
  Executor& worker_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_BUCKET_H_
