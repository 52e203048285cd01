#ifndef CONCLAVE_TOOLS_NODE_PREPARED_CLUSTER_H_
#define CONCLAVE_TOOLS_NODE_PREPARED_CLUSTER_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "tools/node/cluster_plan.h"

namespace conclave::tools {

// The folders of a prepared cluster that belong to no node.
inline constexpr char kAuthorityFolder[] = "authority";
inline constexpr char kAdminFolder[] = "admin";

// The text of a credentials file that is in the same directory as a client's certificate.
inline constexpr char kCertificateCredentials[] =
    R"(# The credentials of a Conclave client. The paths are relative to this file.
ca.file = "ca.crt"
cert.file = "tls.crt"
key.file = "tls.key"
)";

// Writes everything that a new, secured cluster needs into `directory`: its certificate authority,
// the credentials of an administrator, and one folder for each node, which NodeFiles can load. The
// certificates of the brokers are also valid for `extra_hosts`. Returns the id of the cluster.
// Refuses a directory that is not empty, and leaves no files after an error.
absl::StatusOr<ClusterId> WritePreparedCluster(const std::string& directory,
                                               const ClusterPlan& plan,
                                               const std::vector<std::string>& extra_hosts,
                                               Random& random);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_NODE_PREPARED_CLUSTER_H_
