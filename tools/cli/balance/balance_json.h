#ifndef CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_JSON_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_JSON_H_

#include "conclave/v1/balance.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Returns the output of 'balance status' and 'balance plan' as JSON. An unknown value, a missing
// limit and a missing text are null.
Json BalanceJson(const v1::GetBalanceResponse& status);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_JSON_H_
