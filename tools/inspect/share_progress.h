#ifndef CONCLAVE_TOOLS_INSPECT_SHARE_PROGRESS_H_
#define CONCLAVE_TOOLS_INSPECT_SHARE_PROGRESS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "conclave/v1/share.pb.h"

namespace conclave::tools {

// The value of `type` in the description and the listing of a share group.
inline constexpr char kShareGroupType[] = "share";

// The progress of a share group in all partitions that it has read.
class ShareProgress {
 public:
  explicit ShareProgress(const v1::DescribeShareOffsetsResponse& response);

  // The partitions are sorted by topic and index.
  const std::vector<v1::SharePartitionDescription>& partitions() const { return partitions_; }
  // Aggregates all partitions: the sum of each count, the greatest age, and the first dead-letter
  // problem. The result has an error if no leader has answered.
  const v1::SharePartitionDescription& sum() const { return sum_; }
  // Returns true if the sums lack a partition whose leader has not answered.
  bool is_partial() const { return silent_ > 0; }
  // Returns the number of unfinished records; nullopt if it is known for no partition.
  std::optional<int64_t> lag() const;
  // Returns lag(), or nullopt if the lag of a partition is unknown.
  std::optional<int64_t> CompleteLag() const { return is_partial() ? std::nullopt : lag(); }
  // Returns why the lag is not exact; empty if it is.
  std::string Note() const;

 private:
  std::vector<v1::SharePartitionDescription> partitions_;
  v1::SharePartitionDescription sum_;
  size_t silent_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_INSPECT_SHARE_PROGRESS_H_
