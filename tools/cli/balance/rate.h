#ifndef CONCLAVE_TOOLS_CLI_BALANCE_RATE_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_RATE_H_

#include <cstdint>
#include <string>

namespace conclave::tools {

// Replaces a rate such as "50MiB" or "50MiB/s" by its bytes per second, and "none" by 0. Returns an
// error text, or "" if the rate is valid, as Option::Transform() requires. A number without a unit
// is refused, because "50" would mean 50 bytes per second and almost stop all moves.
std::string ConvertRate(std::string& text);

// Returns a text such as "50.0 MiB/s".
std::string RateText(uint64_t bytes_per_second);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_RATE_H_
