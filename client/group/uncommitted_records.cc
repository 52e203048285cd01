#include "client/group/uncommitted_records.h"

#include <algorithm>
#include <utility>

namespace conclave::client {

void UncommittedRecords::Add(const TopicPartition& partition, Offset end, absl::Status why) {
  Records& records = partitions_[partition];
  records = {std::max(records.end, end), std::move(why)};
}

void UncommittedRecords::Committed(const TopicPartition& partition, Offset offset) {
  const auto found = partitions_.find(partition);
  if (found != partitions_.end() && offset >= found->second.end) partitions_.erase(found);
}

absl::Status UncommittedRecords::Report() {
  for (auto& [partition, records] : partitions_) records.is_reported = true;
  return partitions_.empty() ? absl::OkStatus() : partitions_.begin()->second.why;
}

void UncommittedRecords::ForgetReported() {
  std::erase_if(partitions_, [](const auto& entry) { return entry.second.is_reported; });
}

}  // namespace conclave::client
