#include "tools/cli/topic/new_partitions.h"

#include <poll.h>

#include <algorithm>
#include <iostream>

#include "common/base/clock/system_clock.h"

namespace conclave::tools {
namespace {

constexpr int kPollMs = 50;

bool IsServed(const v1::PartitionDescription& partition) {
  // Only a leader that serves the partition reports its offsets.
  return partition.has_high_watermark();
}

void ReportUnserved(const v1::DescribeTopicsResponse& response) {
  for (const v1::TopicDescription& topic : response.topics()) {
    const auto served =
        std::count_if(topic.partitions().begin(), topic.partitions().end(), IsServed);
    if (served == topic.partitions_size()) continue;
    std::cerr << "conclave: " << topic.partitions_size() - served << " of "
              << topic.partitions_size() << " partitions of topic " << topic.name()
              << " do not take records yet. The brokers continue to create them; 'conclave topic "
              << "describe " << topic.name() << "' shows which ones are missing" << std::endl;
  }
}

bool AllAreServed(const v1::DescribeTopicsResponse& response) {
  return std::all_of(response.topics().begin(), response.topics().end(), [](const auto& topic) {
    return std::all_of(topic.partitions().begin(), topic.partitions().end(), IsServed);
  });
}

}  // namespace

int WaitForNewPartitions(AdminSession& session, const Globals& globals,
                         const std::vector<std::string>& topics) {
  if (topics.empty()) return kDone;
  v1::DescribeTopicsRequest request;
  request.mutable_names()->Assign(topics.begin(), topics.end());
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + Duration::Seconds(globals.timeout_seconds);
  for (;;) {
    const auto response = session.Call(&client::AdminClient::DescribeTopicsWithOffsets, request);
    if (response.ok() && AllAreServed(*response)) return kDone;
    // The user may create the topics, but may not look at them.
    if (absl::IsPermissionDenied(response.status())) return kDone;
    if (clock.Now() >= deadline) {
      if (response.ok()) {
        ReportUnserved(*response);
      } else {
        Report(response.status());
      }
      return kUnreachable;
    }
    poll(nullptr, 0, kPollMs);
  }
}

}  // namespace conclave::tools
