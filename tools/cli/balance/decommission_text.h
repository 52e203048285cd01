#ifndef CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_

#include <cstdint>
#include <string>

#include "conclave/v1/admin.pb.h"
#include "conclave/v1/balance.pb.h"

// In all these functions, `directory` is empty for a whole broker.

namespace conclave::tools {

// Returns the command line that starts or watches a decommission.
std::string DecommissionCommand(int32_t broker, const std::string& directory);

// Returns a warning if the broker is the last one that stays in its rack; otherwise an empty text.
std::string LastOfRackWarning(const v1::DescribeClusterResponse& cluster, int32_t broker);

// Explains why a cancellation has changed nothing, if it named the whole broker instead of a
// directory, or a directory instead of the whole broker. Otherwise returns an empty text.
std::string WhyNotCancelled(const v1::GetBalanceResponse& status, int32_t broker,
                            const std::string& directory);

// Returns "emptying" or "emptied" for a decommissioned directory; otherwise an empty text.
std::string DecommissionState(const v1::GetBalanceResponse& status, int32_t broker,
                              const std::string& directory);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_
