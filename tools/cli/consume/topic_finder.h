#ifndef CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_FINDER_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_FINDER_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "tools/cli/consume/topic_pattern.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

// Finds the topics of a cluster whose names match a pattern.
class TopicFinder {
 public:
  // `timeout` limits each call of Find().
  TopicFinder(const ClusterAccess& access, Duration timeout, TopicPattern pattern);

  // Returns the names of the topics that match now. Fails if no controller answers.
  absl::StatusOr<std::vector<std::string>> Find();

 private:
  const TopicPattern pattern_;
  AdminSession session_;
};

// Returns the topics that a command reads at its start: `named`, or the topics that match `pattern`
// if there is one. Fails with UNKNOWN_TOPIC_OR_PARTITION if no topic matches.
absl::StatusOr<std::vector<std::string>> FindTopics(const ClusterAccess& access, Duration timeout,
                                                    const std::vector<std::string>& named,
                                                    const std::optional<TopicPattern>& pattern);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_FINDER_H_
