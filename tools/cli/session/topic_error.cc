#include "tools/cli/session/topic_error.h"

#include <iostream>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/base/suggest.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// Returns the name of an existing topic that is similar to `topic`; empty if there is none or if
// the cluster does not answer. The latter is not reported, because the caller has reported an
// error.
std::string SimilarTopic(const Globals& globals, const std::string& topic) {
  auto access = FindCluster(globals);
  if (!access.ok()) return "";
  AdminSession session(*std::move(access), Duration::Seconds(globals.timeout_seconds));
  const auto response =
      session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
  if (!response.ok()) return "";
  std::vector<std::string> names;
  for (const v1::TopicDescription& known : response->topics()) {
    // The topic exists, so the error is about a partition that does not exist.
    if (known.name() == topic) return "";
    names.push_back(known.name());
  }
  return SimilarName(topic, names);
}

}  // namespace

int ReportTopicError(const Globals& globals, const std::string& topic, const absl::Status& status) {
  const int exit_code = Report(status);
  if (ErrorCodeOf(status) != v1::UNKNOWN_TOPIC_OR_PARTITION) return exit_code;
  const std::string similar = SimilarTopic(globals, topic);
  if (!similar.empty()) {
    std::cerr << "Did you mean topic '" << similar << "'?" << std::endl;
  }
  return exit_code;
}

}  // namespace conclave::tools
