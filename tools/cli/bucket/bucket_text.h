#ifndef CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_

#include <string>
#include <vector>

#include "conclave/v1/bucket.pb.h"
#include "tools/cli/base/json.h"
#include "tools/cli/bucket/lowered_offsets.h"

namespace conclave::tools {

// The output of 'conclave bucket status'.
std::string BucketStatusText(const v1::GetBucketResponse& status);
Json BucketStatusJson(const v1::GetBucketResponse& status);

// Describes what a restore has brought back, what is missing, and what may not be consistent.
std::string RestoreText(const v1::SetBucketResponse& restored,
                        const std::vector<LoweredOffset>& lowered, bool is_rehearsal);
std::string RepeatedRestoreText(const std::vector<LoweredOffset>& lowered);
Json RestoreJson(const v1::SetBucketResponse& restored, const std::vector<LoweredOffset>& lowered);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_
