#ifndef CONCLAVE_TOOLS_CLI_BASE_SIZE_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BASE_SIZE_TEXT_H_

#include <cstdint>
#include <string>

namespace conclave::tools {

// Returns a number of bytes in the largest fitting unit (B, KiB, MiB, GiB, TiB), with one decimal,
// such as "1.5 GiB".
std::string SizeText(uint64_t bytes);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_SIZE_TEXT_H_
