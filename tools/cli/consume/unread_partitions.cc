#include "tools/cli/consume/unread_partitions.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// How long the controllers may take to answer. The time is short, because the command may have
// other partitions to read.
constexpr int kTimeoutSeconds = 5;

// Returns the controllers' explanation for each of these partitions that has no leader. Returns
// nothing if the controllers do not answer.
std::map<client::TopicPartition, std::string> FindCauses(const Globals& globals,
                                                         const UnreadPartitions& partitions) {
  std::map<client::TopicPartition, std::string> causes;
  auto access = FindCluster(globals);
  if (!access.ok()) return causes;
  AdminSession session(*std::move(access),
                       Duration::Seconds(std::min(globals.timeout_seconds, kTimeoutSeconds)));
  std::set<std::string> topics;
  for (const auto& [partition, status] : partitions) topics.insert(partition.topic);
  v1::DescribeTopicsRequest request;
  request.mutable_names()->Assign(topics.begin(), topics.end());
  const auto response = session.Call(&client::AdminClient::DescribeTopics, std::move(request));
  if (!response.ok()) return causes;
  for (const v1::TopicDescription& topic : response->topics()) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      if (partition.leader() >= 0) continue;
      causes[{topic.name(), PartitionIndex(partition.partition())}] =
          partition.note().empty() ? "it has no leader"
                                   : absl::StrCat("it has no leader; ", partition.note());
    }
  }
  return causes;
}

}  // namespace

absl::Status NothingCame(Duration timeout) {
  return MakeError(v1::REQUEST_TIMED_OUT, "no record came for ", timeout.seconds(),
                   " s (--timeout)");
}

void ReportUnread(const Globals& globals, const UnreadPartitions& partitions,
                  const std::string& consequence) {
  if (partitions.empty()) return;
  const auto causes = FindCauses(globals, partitions);
  for (const auto& [partition, status] : partitions) {
    const auto cause = causes.find(partition);
    const bool known = cause != causes.end();
    Report(MakeError(known ? v1::LEADER_NOT_AVAILABLE : ErrorCodeOf(status),
                     absl::StrCat(ToString(partition), " cannot be read, and ", consequence, ": ",
                                  known ? cause->second : std::string(status.message()))));
  }
}

}  // namespace conclave::tools
