#ifndef CONCLAVE_TOOLS_CLI_GROUP_WAITING_LETTERS_H_
#define CONCLAVE_TOOLS_CLI_GROUP_WAITING_LETTERS_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "conclave/v1/share.pb.h"

namespace conclave::tools {

// Returns NON_EMPTY_GROUP if failed jobs of a share group wait for their dead letters in `topics`,
// or in any topic if that list is empty. Deleting the group's progress would lose these dead
// letters.
inline absl::Status CheckNoLettersWait(const std::string& group,
                                       const v1::DescribeShareOffsetsResponse& progress,
                                       const std::vector<std::string>& topics = {}) {
  int64_t waiting = 0;
  for (const v1::SharePartitionDescription& partition : progress.partitions()) {
    if (topics.empty() || std::ranges::count(topics, partition.topic()) > 0)
      waiting += partition.archiving();
  }
  if (waiting == 0) return absl::OkStatus();
  return MakeError(
      v1::NON_EMPTY_GROUP, "share group ", Printable(group), " has ", waiting,
      " failed jobs that wait for their dead letters, so nothing was deleted. "
      "'conclave queue describe' says why they wait. To give the letters up, make the jobs "
      "unfinished again with 'conclave offsets set --to earliest', and repeat this command");
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_WAITING_LETTERS_H_
