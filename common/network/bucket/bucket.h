#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"

namespace conclave::bucket {

// Returns true if `key` can name an object: it has at most 512 characters, and consists of parts
// with slashes between them. A part has letters, digits, '.', '_' and '-', and does not begin with
// a dot. Such a key needs no escaping, and cannot lead out of a directory.
bool IsValidKey(std::string_view key);

// The size limit for reading a whole object. Larger objects must be read in byte ranges.
inline constexpr size_t kMaxWholeObjectBytes = size_t{256} << 20;

struct ByteRange {
  uint64_t position = 0;
  // The size must not be 0.
  uint64_t size = 0;
};

struct BucketRequest {
  enum class Kind {
    // Stores the body durably. Readers see either all of it or nothing.
    kPut,
    // Stores the body only if the object does not exist. Otherwise fails with
    // Failure::kAlreadyExists.
    kPutIfAbsent,
    // Returns the object or its range. Fails with Failure::kDamaged if the object ends too early.
    kGet,
    // Returns the next page of the objects whose keys begin with the key and a slash.
    kList,
    // Removes the object. Succeeds if it does not exist.
    kDelete,
  };

  Kind kind = Kind::kGet;
  // The key is relative to the prefix in the bucket's URL. It must pass IsValidKey().
  std::string key = {};
  Buffer body = {};
  std::optional<ByteRange> range = {};
  // The `next_page` of the previous response; empty for the first page.
  std::string page = {};
};

// Returns the request in words for an error message, such as "read owners/1".
std::string Describe(const BucketRequest& request);
// Returns the timeout for the request. It grows with the number of bytes to transfer.
Duration TimeLimitOf(const BucketRequest& request);

struct ObjectInfo {
  std::string key;
  uint64_t size = 0;

  friend bool operator==(const ObjectInfo&, const ObjectInfo&) = default;
};

struct BucketResponse {
  Buffer body = {};
  // The objects are sorted by their keys. Objects whose keys are not valid are left out.
  std::vector<ObjectInfo> objects = {};
  // The continuation token of a listing; empty on the last page. A page may have no objects even if
  // more pages follow.
  std::string next_page = {};
};

// The place in an object store where a cluster keeps its objects
// (docs/decisions/0079-records-in-a-bucket.md). Reads and lists must show every put and deletion
// that has succeeded before. Most code should use a BucketClient, which adds retries and limits.
//
// Thread-safe.
class Bucket {
 public:
  using Done = absl::AnyInvocable<void(absl::StatusOr<BucketResponse>)>;

  virtual ~Bucket() = default;

  // Tries the request once, and does not block. Calls `done` at most once, on any thread, possibly
  // before this returns. All errors come from BucketError().
  virtual void Send(BucketRequest request, Done done) = 0;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_BUCKET_H_
