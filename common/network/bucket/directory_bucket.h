#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_DIRECTORY_BUCKET_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_DIRECTORY_BUCKET_H_

#include <atomic>
#include <cstddef>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"

namespace conclave::bucket {

// A bucket in a directory, for a network file system or a trial. Each object is a file whose path
// is its key. Several machines may use the directory at the same time.
//
// The directory has a marker file. If that is missing, all requests fail. Otherwise a broker would
// upload to its own disk while the file system is not mounted.
class DirectoryBucket : public Bucket {
 public:
  // Creates the directory and its marker, unless they exist. Blocks on disk I/O.
  static absl::Status Create(FileSystem& fs, const std::string& directory);

  // `workers` get the requests round-robin, and must stop before this object is destroyed. `fs`
  // must outlive it. Different processes need different seeds for `random`.
  DirectoryBucket(FileSystem& fs, std::string directory, std::vector<Executor*> workers,
                  Random random);

  void Send(BucketRequest request, Done done) override;

 private:
  absl::StatusOr<BucketResponse> Run(const BucketRequest& request, const Clock& clock);
  absl::StatusOr<BucketResponse> RunUnchecked(const BucketRequest& request, const Clock& clock);
  absl::Status CheckMarker();

  absl::Status Put(const BucketRequest& request);
  absl::Status Publish(const std::string& temporary, const BucketRequest& request);
  absl::StatusOr<Buffer> Get(const BucketRequest& request);
  absl::Status Delete(const std::string& key);
  // Adds the objects below `folder` whose keys are greater than `after`, until the page is full.
  absl::Status List(const std::string& folder, const std::string& after, BucketResponse& response);
  // Removes the temporary files that killed processes have left. It looks for them once an hour.
  absl::Status RemoveOldTemporaryFiles(const Clock& clock);

  std::string PathOf(const std::string& key) const { return JoinPath(directory_, key); }

  FileSystem& fs_;
  const std::string directory_;
  const std::vector<Executor*> workers_;
  std::atomic<size_t> next_worker_ = 0;

  Mutex mutex_;
  Random random_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime next_cleanup_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_DIRECTORY_BUCKET_H_
