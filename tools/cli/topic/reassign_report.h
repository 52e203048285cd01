#ifndef CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_REPORT_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_REPORT_H_

#include <string>
#include <utility>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "tools/cli/base/json.h"
#include "tools/cli/topic/reassign_arguments.h"

namespace conclave::tools {

// Collects the results of 'topic reassign' for its output. The arguments must outlive the object.
class ReassignReport {
 public:
  explicit ReassignReport(const ReassignArguments& arguments) : arguments_(arguments) {}

  void Add(const std::string& topic, const v1::ReassignPartitionsResponse& response);

  Json ToJson() const;
  // Returns the table of the partitions; empty if there are none, and for --automatic.
  std::string Table() const;
  // Returns what the operator should know about the effect of the command, one line for each fact.
  std::vector<std::string> Hints() const;

 private:
  std::string Effect() const;

  const ReassignArguments& arguments_;
  // Each pair has a topic name and the result for one partition of that topic.
  std::vector<std::pair<std::string, v1::PartitionReassignment>> partitions_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_REPORT_H_
