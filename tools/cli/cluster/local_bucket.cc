#include "tools/cli/cluster/local_bucket.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/node_name.h"
#include "common/network/bucket/bucket_url.h"
#include "conclave/v1/errors.pb.h"
#include "tools/cluster/local_node.h"
#include "tools/cluster/process.h"

namespace conclave::tools {

absl::Status AllowBucket(FileSystem& fs, LocalCluster& cluster, const std::string& url) {
  constexpr uint64_t kMaxConfigBytes = uint64_t{1} << 20;
  ASSIGN_OR_RETURN(const bucket::BucketUrl parsed, bucket::BucketUrl::Parse(url));
  const std::string place = parsed.s3 ? parsed.s3->endpoint : parsed.directory;
  if (place.find_first_of("\"\\, ") != std::string::npos) {
    return MakeError(v1::INVALID_CONFIG,
                     "the directory of the bucket must have no space, comma, quote or backslash");
  }
  bool needs_restart = false;
  for (LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kBroker) continue;
    if (!node.bucket_allowed.empty()) {
      const absl::Status allowed = parsed.CheckAllowed(
          absl::StrSplit(node.bucket_allowed, absl::ByAnyChar(", "), absl::SkipEmpty()));
      if (!allowed.ok())
        return MakeError(v1::INVALID_CONFIG, node.config_file, ": ", allowed.message());
      continue;
    }
    ASSIGN_OR_RETURN(const std::string text, ReadWholeFile(fs, node.config_file, kMaxConfigBytes));
    // The setting goes into the first line, because a later line could belong to a TOML table.
    RETURN_IF_ERROR(WriteFileAtomically(fs, node.config_file,
                                        absl::StrCat("bucket.allowed = \"", place, "\"\n", text)));
    node.bucket_allowed = place;
    needs_restart = needs_restart || StateOf(node.process) != ProcessState::kGone;
  }
  if (!needs_restart) return absl::OkStatus();
  return MakeError(v1::NOT_READY,
                   "the files of the brokers allow the bucket now, but running brokers have not "
                   "read them. Run 'conclave cluster stop', and then repeat this command");
}

}  // namespace conclave::tools
