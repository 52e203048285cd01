#include "tools/cli/consume/topic_finder.h"

#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {

TopicFinder::TopicFinder(const ClusterAccess& access, Duration timeout, TopicPattern pattern)
    : pattern_(std::move(pattern)), session_(access, timeout) {}

absl::StatusOr<std::vector<std::string>> TopicFinder::Find() {
  ASSIGN_OR_RETURN(const auto response, session_.Call(&client::AdminClient::DescribeTopics,
                                                      v1::DescribeTopicsRequest()));
  std::vector<std::string> names;
  for (const v1::TopicDescription& topic : response.topics()) {
    if (pattern_.Matches(topic.name())) names.push_back(topic.name());
  }
  return names;
}

absl::StatusOr<std::vector<std::string>> FindTopics(const ClusterAccess& access, Duration timeout,
                                                    const std::vector<std::string>& named,
                                                    const std::optional<TopicPattern>& pattern) {
  if (!pattern) return named;
  auto found = TopicFinder(access, timeout, *pattern).Find();
  if (found.ok() && found->empty()) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "no topic matches \"", pattern->text(),
                     "\"; 'conclave topic list' shows all topics");
  }
  return found;
}

}  // namespace conclave::tools
