#ifndef CONCLAVE_TOOLS_CLI_BUCKET_LOWERED_OFFSETS_H_
#define CONCLAVE_TOOLS_CLI_BUCKET_LOWERED_OFFSETS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/group.pb.h"

namespace conclave::tools {

// A committed offset that is beyond the end of its restored partition. New records will get the
// offsets in between, and the group would skip them.
struct LoweredOffset {
  std::string group;
  std::string topic;
  int32_t partition = 0;
  int64_t from = 0;
  int64_t to = 0;
};

// Leaves out commits with a leader epoch of `first_new_epoch` or more, because they are for new
// records.
std::vector<LoweredOffset> FindOffsetsToLower(const v1::GroupDescription& group,
                                              const v1::SetBucketResponse& restored,
                                              int32_t first_new_epoch);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUCKET_LOWERED_OFFSETS_H_
