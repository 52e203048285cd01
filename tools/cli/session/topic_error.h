#ifndef CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_
#define CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_

#include <string>

#include "absl/status/status.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Like Report(), for an error about a topic that the user named. If the topic does not exist but
// one with a similar name does, suggests that one.
int ReportTopicError(const Globals& globals, const std::string& topic, const absl::Status& status);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_TOPIC_ERROR_H_
