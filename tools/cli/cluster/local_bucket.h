#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_

#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// Writes the setting bucket.allowed for `url` into the files of a local cluster's brokers, unless
// they allow that bucket already. Returns NOT_READY if a running broker must be restarted for that,
// and INVALID_CONFIG if a file allows only other places.
absl::Status AllowBucket(FileSystem& fs, LocalCluster& cluster, const std::string& url);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_
