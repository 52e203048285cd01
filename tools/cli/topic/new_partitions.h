#ifndef CONCLAVE_TOOLS_CLI_TOPIC_NEW_PARTITIONS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_NEW_PARTITIONS_H_

#include <string>
#include <vector>

#include "tools/cli/base/cli.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

// Waits until the leaders of all partitions of these topics serve them. The cluster knows a new
// partition before its brokers have created the logs. If that takes longer than the command's
// timeout, prints on stderr how many partitions are not ready, and returns kUnreachable. The
// partitions exist nevertheless, and the brokers continue.
int WaitForNewPartitions(AdminSession& session, const Globals& globals,
                         const std::vector<std::string>& topics);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_NEW_PARTITIONS_H_
