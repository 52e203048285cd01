#ifndef CONCLAVE_TOOLS_CLI_CONSUME_UNREAD_PARTITIONS_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_UNREAD_PARTITIONS_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/time.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Partitions that a command could not read, with the error of the last try.
using UnreadPartitions = std::map<client::TopicPartition, absl::Status>;

// Returns the error for a partition from which no record arrived for `timeout`, although its end
// was not reached.
absl::Status NothingCame(Duration timeout);

// Prints a line on stderr for each partition: "t-0 cannot be read, and <consequence>: <cause>".
// `consequence` is, for example, "its records are missing here". If the partition has no leader,
// the cause is the controllers' explanation, such as which brokers could lead it. Otherwise the
// cause is the error in `partitions`.
void ReportUnread(const Globals& globals, const UnreadPartitions& partitions,
                  const std::string& consequence);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_UNREAD_PARTITIONS_H_
