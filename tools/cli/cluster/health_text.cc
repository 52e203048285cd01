#include "tools/cli/cluster/health_text.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace conclave::tools {
namespace {

constexpr int kMaxTopics = 10;

// Returns the numbers in order, with ranges: "0-3 7".
std::string RangesText(std::vector<int32_t> numbers) {
  std::sort(numbers.begin(), numbers.end());
  std::string text;
  for (size_t first = 0; first < numbers.size();) {
    size_t last = first;
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    absl::StrAppend(&text, text.empty() ? "" : " ", numbers[first]);
    if (last > first) absl::StrAppend(&text, "-", numbers[last]);
    first = last + 1;
  }
  return text;
}

}  // namespace

std::string ProblemName(v1::HealthProblem problem) {
  return absl::AsciiStrToLower(
      absl::StripPrefix(v1::HealthProblem_Name(problem), "HEALTH_PROBLEM_"));
}

std::string PartitionHealthText(v1::HealthProblem problem) {
  switch (problem) {
    case v1::HEALTH_PROBLEM_UNSPECIFIED:
      return "ok";
    case v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE:
      return "offline";
    case v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM:
      return "under min.insync.replicas";
    default:
      return "under-replicated";
  }
}

std::string PartitionsText(const v1::HealthFinding& finding) {
  std::string text;
  for (int i = 0; i < std::min(finding.partitions_size(), kMaxTopics); ++i) {
    const v1::TopicPartitions& topic = finding.partitions(i);
    absl::StrAppend(&text, text.empty() ? "" : ", ", topic.topic(), " ",
                    RangesText({topic.partitions().begin(), topic.partitions().end()}));
  }
  const int more = finding.partitions_size() - kMaxTopics;
  if (more > 0) {
    absl::StrAppend(&text, " and ", more, more == 1 ? " more topic" : " more topics",
                    " (all with --output json)");
  }
  return text;
}

std::string FindingText(const v1::HealthFinding& finding) {
  std::string text = absl::StrCat(finding.is_warning() ? "Warning: " : "", finding.what(), "\n");
  const auto add = [&text](const char* label, const std::string& value) {
    if (!value.empty()) absl::StrAppend(&text, "  ", label, value, "\n");
  };
  add("partitions: ", PartitionsText(finding));
  add("cause:      ", finding.cause());
  add("next step:  ", finding.next_step());
  return text;
}

Json FindingJson(const v1::HealthFinding& finding) {
  Json partitions = Json::Array();
  for (const v1::TopicPartitions& topic : finding.partitions()) {
    Json numbers = Json::Array();
    for (const int32_t partition : topic.partitions()) numbers.Add(partition);
    partitions.Add({{"topic", topic.topic()}, {"partitions", numbers}});
  }
  return {{"problem", ProblemName(finding.problem())},
          {"what", finding.what()},
          {"cause", finding.cause()},
          {"next_step", finding.next_step()},
          {"broker_id", finding.has_broker_id() ? Json(finding.broker_id()) : Json()},
          {"controller_id", finding.has_controller_id() ? Json(finding.controller_id()) : Json()},
          {"partitions", partitions},
          {"warning", finding.is_warning()}};
}

}  // namespace conclave::tools
