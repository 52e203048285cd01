#ifndef CONCLAVE_BROKER_BUCKET_GARBAGE_SWEEP_H_
#define CONCLAVE_BROKER_BUCKET_GARBAGE_SWEEP_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/manifest.h"
#include "common/base/executor/future.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/ownership.h"

namespace conclave::bucket {

// Deletes objects that no manifest needs any more: expired records, old roots and pages, and
// the remains of failed uploads. It needs no clock and no help from their writers, and it is safe
// on a broker that has lost its leadership. docs/decisions/0079-records-in-a-bucket.md says why.
//
// Before it deletes objects, it checks that the cluster still owns the bucket. It never deletes an
// object whose name it does not understand, or one that PreviousOwnerObjects keeps. After an error,
// start again.
//
// Not thread-safe; use it on the executor of `client`. Both must outlive the futures.
class GarbageSweep {
 public:
  enum class Scope {
    // The sweep lists only the manifest roots and the objects up to the log start offset.
    kExpired,
    // The sweep lists all objects of the partition, so that it also finds failed uploads.
    kAll,
  };

  GarbageSweep(bucket::BucketClient& client, bucket::Owner owner)
      : client_(client), owner_(owner) {}

  // Deletes the unreferenced objects of one partition. The pointer of `manifest` must have been
  // committed. Pass an older manifest to keep the objects that running reads may still need. Does
  // nothing if another owner of the bucket wrote the pointer.
  Future<absl::Status> SweepPartition(Manifest manifest, Scope scope);
  // Deletes all objects of a purged topic. An upload may arrive late, so repeat this after some
  // time until it deletes nothing.
  Future<absl::Status> PurgeTopic(TopicId topic);

  uint64_t deleted_objects() const { return deleted_objects_; }
  uint64_t deleted_bytes() const { return deleted_bytes_; }

 private:
  using IsGarbage = std::function<Future<absl::StatusOr<bool>>(ObjectName)>;

  // Lists the folder page by page, and deletes its garbage. Stops after the page that has an object
  // whose first offset is beyond `last_offset`.
  Future<absl::Status> SweepFolder(std::string folder, std::optional<Offset> last_offset,
                                   IsGarbage is_garbage, DeletionReason reason);
  Future<absl::Status> Delete(std::span<const bucket::ObjectInfo> garbage);

  bucket::BucketClient& client_;
  const bucket::Owner owner_;
  uint64_t deleted_objects_ = 0;
  uint64_t deleted_bytes_ = 0;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_GARBAGE_SWEEP_H_
