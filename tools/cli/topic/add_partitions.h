#ifndef CONCLAVE_TOOLS_CLI_TOPIC_ADD_PARTITIONS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_ADD_PARTITIONS_H_

#include <cstdint>
#include <string>

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Increases the number of partitions of a topic to `partitions`, waits until the new ones are
// ready, and prints the result. With `validate_only` it only checks whether this is possible.
// Returns the exit code.
int AddPartitions(const Globals& globals, const std::string& topic, int32_t partitions,
                  bool validate_only);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_ADD_PARTITIONS_H_
