#include "tools/cli/topic/described_logs.h"

namespace conclave::tools {

DescribedLogs::DescribedLogs(const client::BrokerAnswers& answers) {
  for (const auto& [broker, answer] : answers) {
    if (!answer.ok()) continue;
    for (const v1::LogDescription& log : answer->logs()) {
      if (log.is_future()) continue;
      logs_[{broker.value(), log.topic_id(), log.partition()}] = &log;
    }
  }
}

const v1::LogDescription* DescribedLogs::FindLeaderLog(
    const std::string& topic_id, const v1::PartitionDescription& partition) const {
  const auto log = logs_.find({partition.leader(), topic_id, partition.partition()});
  return log == logs_.end() ? nullptr : log->second;
}

}  // namespace conclave::tools
