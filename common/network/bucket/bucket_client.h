#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_CLIENT_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_CLIENT_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {

// Sends requests to a bucket for the code on one executor. It limits the number of running
// requests, and repeats a request after a temporary failure. Use separate clients for uploads,
// reads and deletions, so that they do not wait for each other.
//
// Destroying a future cancels its request, unless the request has already been sent. All errors
// come from BucketError(). After an error, a put or a deletion may still take effect.
//
// Not thread-safe; use it on `executor`. It must outlive its futures.
class BucketClient {
 public:
  struct Options {
    size_t max_running = 16;
    // The maximum number of attempts for a request. The backoff starts at about 0.1 s, and doubles
    // up to 6 s.
    int attempts = 6;
  };

  // Statistics of the requests to the bucket. Each retry counts as a separate request.
  struct Counters {
    std::map<BucketRequest::Kind, uint64_t> requests;
    std::map<Failure, uint64_t> failures;
    uint64_t written_bytes = 0;
    uint64_t read_bytes = 0;
  };

  // `bucket` must outlive this object. `executor` must exist for as long as the bucket can answer.
  BucketClient(Bucket& bucket, Executor& executor, Random random, Options options)
      : bucket_(bucket), executor_(executor), random_(random), options_(options) {}

  // These methods write, read, list and delete objects; see BucketRequest::Kind. PutIfAbsent() may
  // also fail with Failure::kAlreadyExists if an earlier attempt stored the object but its response
  // was lost.
  Future<absl::Status> Put(std::string key, Buffer body);
  Future<absl::Status> PutIfAbsent(std::string key, Buffer body);
  Future<absl::StatusOr<Buffer>> Get(std::string key,
                                     std::optional<ByteRange> range = std::nullopt);
  Future<absl::StatusOr<BucketResponse>> List(std::string folder, std::string page);
  Future<absl::Status> Delete(std::string key);
  // Lists all pages of a small folder. Fails with Failure::kRefused if it has more than
  // `max_objects` objects.
  Future<absl::StatusOr<std::vector<ObjectInfo>>> ListAll(std::string folder, size_t max_objects);

  Executor& executor() const { return executor_; }
  const Counters& counters() const { return counters_; }

 private:
  using Result = absl::StatusOr<BucketResponse>;

  // One attempt of a request. It belongs to the coroutine that waits for it.
  struct Attempt {
    Attempt(const BucketRequest& request, Executor& executor)
        : request(request), executor(executor) {}
    ~Attempt() { executor.Cancel(timer); }

    const BucketRequest& request;
    Executor& executor;
    TimerId timer;
    Future<Result>::Promise result;
  };

  Future<Result> Run(BucketRequest request);
  Future<Result> Try(const BucketRequest& request);
  Future<bool> Pause(int failed_attempts);
  void StartWaiting();
  void Count(const BucketRequest& request, const Result& result);
  // Passes the result to the attempt, unless the attempt has ended.
  static void Finish(const std::weak_ptr<Attempt>& attempt, Result result);

  Bucket& bucket_;
  Executor& executor_;
  Random random_;
  const Options options_;
  std::deque<std::weak_ptr<Attempt>> waiting_;
  // The number of requests that the bucket has not answered, including those that have timed out.
  size_t running_ = 0;
  Counters counters_;
  Lifetime lifetime_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_CLIENT_H_
