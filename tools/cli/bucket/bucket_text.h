#ifndef CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_

#include <string>

#include "conclave/v1/bucket.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// The output of 'conclave bucket status'.
std::string BucketStatusText(const v1::GetBucketResponse& status);
Json BucketStatusJson(const v1::GetBucketResponse& status);

// Names the topics whose new records a disaster would lose; empty if there are none.
std::string TopicsWithoutBackupText(const v1::GetBucketResponse& status);

// Describes what a restore has brought back, what is missing, and what may not be consistent.
std::string RestoreText(const v1::SetBucketResponse& restored, bool is_rehearsal);
Json RestoreJson(const v1::SetBucketResponse& restored);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUCKET_BUCKET_TEXT_H_
