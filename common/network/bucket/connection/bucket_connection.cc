#include "common/network/bucket/connection/bucket_connection.h"

#include <cstdlib>
#include <list>
#include <optional>
#include <vector>

#include "common/base/clock/system_clock.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "common/base/random/random.h"
#include "common/network/bucket/directory_bucket.h"
#include "common/network/bucket/s3/credential_cache.h"
#include "common/network/bucket/s3/credential_sources.h"
#include "common/network/bucket/s3/s3_bucket.h"
#include "common/network/http_client/curl_client.h"

namespace conclave::bucket {
namespace {

// A network file system needs several requests at once to be fast.
constexpr int kDirectoryThreadsPerDirection = 4;

std::string ValueOfVariable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

class DirectoryConnection : public BucketConnection {
 public:
  explicit DirectoryConnection(const std::string& directory)
      : reads_(fs_, directory, StartThreads("bucket-read"), Random(EntropySeed())),
        writes_(fs_, directory, StartThreads("bucket-write"), Random(EntropySeed())) {}
  ~DirectoryConnection() override { threads_.clear(); }

  Bucket& for_reads() override { return reads_; }
  Bucket& for_writes() override { return writes_; }

 private:
  std::vector<Executor*> StartThreads(const std::string& name) {
    std::vector<Executor*> started;
    for (int i = 0; i < kDirectoryThreadsPerDirection; ++i) {
      started.push_back(&threads_.emplace_back(clock_, ThreadExecutor::Options{.name = name}));
    }
    return started;
  }

  SystemClock clock_;
  PosixFileSystem fs_;
  std::list<ThreadExecutor> threads_;
  DirectoryBucket reads_;
  DirectoryBucket writes_;
};

class S3Connection : public BucketConnection {
 public:
  S3Connection(const S3Address& address, const Access& access)
      : read_http_(std::in_place, access.ca_file),
        write_http_(std::in_place, access.ca_file),
        credentials_(ChooseCredentialSource(access.credentials_file,
                                            {&ValueOfVariable, fs_, *read_http_, read_worker_}),
                     read_worker_),
        reads_(address, credentials_, *read_http_, read_worker_),
        writes_(address, credentials_, *write_http_, write_worker_) {}
  ~S3Connection() override {
    read_worker_.Stop();
    write_worker_.Stop();
    read_http_.reset();
    write_http_.reset();
  }

  Bucket& for_reads() override { return reads_; }
  Bucket& for_writes() override { return writes_; }

 private:
  SystemClock clock_;
  PosixFileSystem fs_;
  ThreadExecutor read_worker_{clock_, {.name = "bucket-read"}};
  ThreadExecutor write_worker_{clock_, {.name = "bucket-write"}};
  std::optional<CurlClient> read_http_;
  std::optional<CurlClient> write_http_;
  CredentialCache credentials_;
  S3Bucket reads_;
  S3Bucket writes_;
};

}  // namespace

std::unique_ptr<BucketConnection> BucketConnection::Open(const BucketUrl& url,
                                                         const Access& access) {
  if (url.s3) return std::make_unique<S3Connection>(*url.s3, access);
  return std::make_unique<DirectoryConnection>(url.directory);
}

}  // namespace conclave::bucket
