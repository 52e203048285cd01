#ifndef CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_SETTINGS_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_SETTINGS_H_
#include <map>
#include <string>

namespace conclave::tools {

using QueueSettings = std::map<std::string, std::string>;

inline std::string DefaultDeadLetterTopic(const std::string& queue) { return queue + "-dead"; }

// Returns the settings of a safe queue. `given` overrides `stored`, which overrides the defaults.
QueueSettings SafeQueueSettings(const std::string& queue, QueueSettings given,
                                const QueueSettings& stored);

// Returns a sentence that says what happens to a job that fails.
std::string DescribeRetries(const QueueSettings& settings);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_SETTINGS_H_
