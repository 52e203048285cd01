#include "tools/cli/topic/topic_summary.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/cluster/health_text.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {

TopicSummary::TopicSummary(const v1::TopicDescription& topic, const DescribedLogs& logs)
    : partitions_(topic.partitions_size()), is_compacted_(IsCompacted(topic)) {
  for (const v1::PartitionDescription& partition : topic.partitions()) {
    if (partition.problem() != v1::HEALTH_PROBLEM_UNSPECIFIED) ++problems_[partition.problem()];
    const v1::LogDescription* log = logs.FindLeaderLog(topic.topic_id(), partition);
    if (log == nullptr) {
      ++unknown_;
      continue;
    }
    size_bytes_ += log->size_bytes();
    // A new leader may not know the high watermark yet.
    records_ += std::max<int64_t>(0, log->high_watermark() - log->log_start_offset());
  }
}

std::string TopicSummary::HealthText() const {
  if (problems_.empty()) return "ok";
  // The values of the enum are in the order of their severity.
  const std::string worst = PartitionHealthText(problems_.begin()->first);
  int count = 0;
  for (const auto& [problem, partitions] : problems_) {
    if (PartitionHealthText(problem) == worst) count += partitions;
  }
  return absl::StrCat(count, " ", worst);
}

std::string TopicSummary::Cell(const std::string& sum) const {
  if (is_unknown()) return "-";
  return unknown_ == 0 ? sum : ">=" + sum;
}

std::string TopicSummary::SizeCell() const { return Cell(SizeText(size_bytes_)); }

std::string TopicSummary::RecordsCell() const {
  if (!is_compacted_ || records_ == 0) return Cell(std::to_string(records_));
  return absl::StrCat(unknown_ == 0 ? "<=" : "~", records_);
}

void TopicSummary::AddTo(Json& json) const {
  Json problems = Json::Object();
  for (const auto& [problem, count] : problems_) problems.Set(ProblemName(problem), count);
  json.Set("problems", problems);
  json.Set("size_bytes", is_unknown() ? Json() : Json(size_bytes_));
  json.Set("records", is_unknown() ? Json() : Json(records_));
  if (is_compacted_) json.Set("compacted", true);
  json.Set("partitions_without_size", unknown_);
}

}  // namespace conclave::tools
