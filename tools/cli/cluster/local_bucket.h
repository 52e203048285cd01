#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_

#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// Allows the brokers of a local cluster to use the bucket at `url`, by adding bucket.allowed to
// their configuration files. Returns NOT_READY if a running broker needs a restart to read the
// setting. Returns INVALID_CONFIG if an existing bucket.allowed excludes `url`.
absl::Status AllowBucket(FileSystem& fs, LocalCluster& cluster, const std::string& url);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_LOCAL_BUCKET_H_
