#ifndef CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_
#define CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_

#include <string>

#include "absl/status/status.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Prints an error about a topic, and returns the exit code. If the topic does not exist, suggests
// an existing topic with a similar name.
int ReportTopicError(const Globals& globals, const std::string& topic, const absl::Status& status);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_
