#ifndef CONCLAVE_TOOLS_CLI_TOPIC_DESCRIBED_LOGS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_DESCRIBED_LOGS_H_

#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "client/admin/broker_answers.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::tools {

// An index of the log descriptions in the brokers' answers. It leaves out future replicas, which
// are the targets of moves between directories. The answers must outlive the object.
class DescribedLogs {
 public:
  explicit DescribedLogs(const client::BrokerAnswers& answers);

  // Returns the leader's log of the partition, or nullptr if there is no leader or if it did not
  // describe this log.
  const v1::LogDescription* FindLeaderLog(const std::string& topic_id,
                                          const v1::PartitionDescription& partition) const;

 private:
  // The log descriptions by broker id, topic id and partition.
  std::map<std::tuple<int32_t, std::string, int32_t>, const v1::LogDescription*> logs_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_DESCRIBED_LOGS_H_
