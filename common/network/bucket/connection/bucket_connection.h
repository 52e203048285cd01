#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_CONNECTION_BUCKET_CONNECTION_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_CONNECTION_BUCKET_CONNECTION_H_

#include <memory>
#include <string>

#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_url.h"

namespace conclave::bucket {

// The threads and the network connections with which one process uses a bucket of any kind.
//
// Thread-safe. Its destructor ends all requests without calling their callbacks. It waits for
// running calls to the file system.
class BucketConnection {
 public:
  // What the node's own configuration says about the store.
  struct Access {
    // The file with the S3 credentials. If it is empty, ChooseCredentialSource() uses another
    // source.
    std::string credentials_file = {};
    // The CA certificates that verify the object store. Empty: the CAs of the operating system.
    std::string ca_file = {};
  };

  // Starts the threads, but sends no request to the bucket. The caller must have checked the URL
  // with BucketUrl::CheckAllowed(). A directory needs DirectoryBucket::Create() once.
  static std::unique_ptr<BucketConnection> Open(const BucketUrl& url, const Access& access);

  virtual ~BucketConnection() = default;

  // for_reads() and for_writes() access the same bucket. Reads have threads of their own, so that
  // they never wait for the checksum or the sync of an upload.
  virtual Bucket& for_reads() = 0;
  virtual Bucket& for_writes() = 0;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_CONNECTION_BUCKET_CONNECTION_H_
