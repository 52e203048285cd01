#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SESSION_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SESSION_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "broker/tier/part_cache.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/data/config/broker_config.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/connection/bucket_connection.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Connects a broker to the bucket at `url`. With `is_new`, it first creates the directory of a
// file:// bucket, which blocks.
using BucketOpener = std::function<absl::StatusOr<std::unique_ptr<bucket::BucketConnection>>(
    const bucket::BucketUrl& url, bool is_new)>;

// Returns the opener for real stores and directories.
BucketOpener RealBucketOpener(const BucketConfig& config);

// The clients and caches with which a broker uses one bucket. Uploads, reads and deletions each
// have their own limit, so that they do not wait for each other.
//
// Not thread-safe; use it on the bucket's executor.
class BucketSession {
 public:
  // Returns POLICY_VIOLATION if the setting `bucket.allowed` does not allow the URL.
  static absl::StatusOr<std::shared_ptr<BucketSession>> Open(const std::string& url, bool is_new,
                                                             const BucketConfig& config,
                                                             const BucketOpener& open,
                                                             Executor& executor, Random random);

  BucketSession(std::unique_ptr<bucket::BucketConnection> connection, size_t cache_bytes,
                Executor& executor, Random random);

  bucket::BucketClient& uploads() { return uploads_; }
  bucket::BucketClient& reads() { return reads_; }
  bucket::BucketClient& deletions() { return deletions_; }
  // The first cache is for consumers. The second has the manifests for uploads and sweeps.
  tier::PartCache& read_cache() { return read_cache_; }
  tier::PartCache& write_cache() { return write_cache_; }

  // Adds the requests, errors and bytes of all clients.
  void AddCounters(v1::BucketReport& report) const;

 private:
  const std::unique_ptr<bucket::BucketConnection> connection_;
  bucket::BucketClient uploads_;
  bucket::BucketClient reads_;
  bucket::BucketClient deletions_;
  tier::PartCache read_cache_;
  tier::PartCache write_cache_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SESSION_H_
