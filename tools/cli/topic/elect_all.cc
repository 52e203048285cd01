#include "tools/cli/topic/elect_all.h"

#include <utility>

#include "common/base/error/error.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/topic/election_results.h"

namespace conclave::tools {

int ElectAllPreferredLeaders(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto topics =
        session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
    if (!topics.ok()) return Report(topics.status());
    ElectionResults results;
    int exit_code = kDone;
    for (const v1::TopicDescription& topic : topics->topics()) {
      v1::ElectLeadersRequest request;
      request.set_type(v1::ELECTION_TYPE_PREFERRED);
      request.set_topic(topic.name());
      request.set_timeout_ms(globals.timeout_seconds * 1000);
      const auto response = session.Call(&client::AdminClient::ElectLeaders, std::move(request));
      if (response.ok()) {
        results.Add(topic, *response);
        continue;
      }
      // The topic has been deleted since the command listed it.
      if (ErrorCodeOf(response.status()) == v1::UNKNOWN_TOPIC_OR_PARTITION) continue;
      exit_code = Report(response.status());
      // The requests for the other topics would wait for the timeout, too.
      if (exit_code == kUnreachable) break;
    }
    if (globals.json()) {
      PrintJson(results.ToJson());
    } else {
      results.Print();
    }
    return exit_code == kDone && results.failed() > 0 ? int{kRefused} : exit_code;
  });
}

}  // namespace conclave::tools
