#ifndef CONCLAVE_TOOLS_CLI_TOPIC_ELECTION_RESULTS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_ELECTION_RESULTS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Collects the results of preferred elections in many topics. Keeps only the partitions whose
// leader changed or could not be elected, and counts the others.
class ElectionResults {
 public:
  void Add(const v1::TopicDescription& topic, const v1::ElectLeadersResponse& response);

  // The number of partitions whose preferred leader could not be elected.
  int failed() const { return failed_; }

  Json ToJson() const;
  // Prints a table of the partitions and a line with the totals.
  void Print() const;

 private:
  void Add(const std::string& topic, int32_t preferred, const v1::ElectLeaderResult& result);

  int elected_ = 0;
  int failed_ = 0;
  int not_needed_ = 0;
  Json partitions_ = Json::Array();
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_ELECTION_RESULTS_H_
