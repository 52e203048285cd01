#ifndef CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_

#include <cstdint>
#include <string>

#include "conclave/v1/admin.pb.h"
#include "conclave/v1/balance.pb.h"
#include "conclave/v1/health.pb.h"

// In these functions, `directory` is the data directory to decommission. It is empty if the whole
// broker is decommissioned.

namespace conclave::tools {

// Returns the command line that starts or watches a decommission.
std::string DecommissionCommand(int32_t broker, const std::string& directory);

// Returns a warning if the decommission would leave the broker's rack without brokers; otherwise an
// empty text.
std::string LastOfRackWarning(const v1::DescribeClusterResponse& cluster, int32_t broker);

// Returns a warning if the broker has stray logs or has set records aside; otherwise an empty text.
// A decommission does not move these files, and health forgets them together with the broker.
std::string UnmovedRecordsWarning(const v1::GetHealthResponse& health, int32_t broker);

// Explains why cancelling a decommission had no effect: the operator named the whole broker instead
// of a directory, or the reverse. Returns "" in all other cases.
std::string WhyNotCancelled(const v1::GetBalanceResponse& status, int32_t broker,
                            const std::string& directory);

// Returns "emptying" or "emptied" for a decommissioned directory; otherwise an empty text.
std::string DecommissionState(const v1::GetBalanceResponse& status, int32_t broker,
                              const std::string& directory);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_TEXT_H_
