#include "tools/cli/topic/add_partitions.h"

#include <iostream>

#include "common/base/error/error.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/new_partitions.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {

namespace {

// Returns true if the topic is compacted and has fewer partitions. The request that adds the
// partitions reports all errors.
bool WouldSplitTable(AdminSession& session, const std::string& name, int32_t partitions) {
  v1::DescribeTopicsRequest request;
  request.add_names(name);
  const auto response = session.Call(&client::AdminClient::DescribeTopics, std::move(request));
  return response.ok() && response->topics_size() == 1 && IsCompacted(response->topics(0)) &&
         response->topics(0).partitions_size() < partitions;
}

}  // namespace

int AddPartitions(const Globals& globals, const std::string& topic, int32_t partitions,
                  bool validate_only) {
  v1::CreatePartitionsRequest request;
  request.set_topic(topic);
  request.set_partitions(partitions);
  request.set_validate_only(validate_only);
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  return WithSession(globals, [&](AdminSession& session) -> int {
    if (WouldSplitTable(session, topic, partitions)) {
      std::cerr << "conclave: topic " << topic
                << " is compacted. With more partitions, keys move to other partitions, and their "
                   "old values stay behind; later records and tombstones do not remove them"
                << std::endl;
    }
    const auto response = session.Call(&client::AdminClient::CreatePartitions, std::move(request));
    if (!response.ok()) return ReportTopicError(globals, topic, response.status());
    std::cerr
        << "conclave: consumers that start at the latest offset may skip the first records of the "
           "new partitions. With auto.offset.reset=latest, even a running Kafka consumer does"
        << std::endl;
    const int exit_code =
        validate_only ? int{kDone} : WaitForNewPartitions(session, globals, {topic});
    if (globals.json()) {
      PrintJson({{"name", topic},
                 {"partitions", response->partitions()},
                 {"replication_factor", response->replication_factor()}});
    } else {
      PrintTable({validate_only ? "WOULD BE" : "TOPIC", "PARTITIONS", "REPLICAS"},
                 {{topic, std::to_string(response->partitions()),
                   std::to_string(response->replication_factor())}});
    }
    return exit_code;
  });
}

}  // namespace conclave::tools
