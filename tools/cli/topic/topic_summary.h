#ifndef CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SUMMARY_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SUMMARY_H_

#include <cstdint>
#include <map>
#include <string>

#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"
#include "tools/cli/base/json.h"
#include "tools/cli/topic/described_logs.h"

namespace conclave::tools {

// The health, the size and the number of records of a topic.
class TopicSummary {
 public:
  TopicSummary(const v1::TopicDescription& topic, const DescribedLogs& logs);

  // Returns "ok", or the most severe problem with the number of partitions that have it, such as "2
  // offline".
  std::string HealthText() const;
  // These functions return the topic's size and record count as table cells, summed over the
  // leaders' logs. The text begins with ">=" if some leaders did not describe their logs, and is
  // "-" if none did. RecordsCell() of a compacted topic begins with "<=", or with "~" if some
  // leaders are missing, too.
  std::string SizeCell() const;
  std::string RecordsCell() const;

  // Adds the exact numbers to the JSON object of the topic.
  void AddTo(Json& json) const;

 private:
  std::string Cell(const std::string& sum) const;
  bool is_unknown() const { return partitions_ > 0 && unknown_ == partitions_; }

  int partitions_ = 0;
  bool is_compacted_ = false;
  // The number of partitions with each problem.
  std::map<v1::HealthProblem, int> problems_;
  uint64_t size_bytes_ = 0;
  int64_t records_ = 0;
  // The number of partitions whose leader reported no log. `size_bytes_` and `records_` omit them.
  int unknown_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SUMMARY_H_
