#ifndef CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_NOTE_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_NOTE_H_

#include <string>

#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// Returns the NOTE column of 'topic describe': the running move, whether an operator has placed the
// replicas, and the controller's note. It is usually empty.
std::string PartitionNote(const v1::PartitionDescription& partition);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_NOTE_H_
