#ifndef CONCLAVE_TOOLS_CONSOLE_API_RECORD_TIMES_H_
#define CONCLAVE_TOOLS_CONSOLE_API_RECORD_TIMES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/console/api/cluster_connection.h"

namespace conclave::tools::console {

struct RecordPosition {
  std::string topic;
  std::string topic_id;
  int32_t partition = 0;
  int64_t offset = 0;
  // The timestamp of the record at this position. FindRecordTimes() sets it, unless the leader does
  // not answer.
  std::optional<int64_t> timestamp_ms = std::nullopt;
};

// Finds the timestamp of the first record at or after each position.
//
// The timestamp of the record's batch is cheap to find, and is usually close enough. The function
// fetches the record itself only if its batch is old and begins before the position. That fetch
// needs the user's permission to read the topic.
void FindRecordTimes(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
                     int64_t now_ms, std::vector<RecordPosition>& positions);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_RECORD_TIMES_H_
