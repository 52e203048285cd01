#include "broker/group/truncations.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/crc32c.h"

namespace conclave::group {

std::vector<Truncation> TruncationsAfter(const TopicView& topics, const std::string& group,
                                         const PartitionId& id, LeaderEpoch known,
                                         const share::Progress* progress) {
  using enum Truncation::Cause;
  std::vector<Truncation> found;
  if (const LeaderEpoch first = topics.FirstEpochOf(id); first > known)
    found.push_back({kLostPartition, first, Offset(0), LeaderEpoch(-1), /*is_log_start=*/true});
  if (const auto end = topics.FindRestoredEnd(id, group); end && end->restore_epoch > known) {
    const bool is_unchanged =
        progress != nullptr && end->progress_checksum == ChecksumOfProgress(*progress);
    const Offset limit = is_unchanged ? end->offset : end->group_offset.value_or(end->offset);
    const Offset lowered = std::min(end->offset, limit);
    found.push_back({kRestore, end->restore_epoch, lowered, LeaderEpoch(-1),
                     /*is_log_start=*/lowered <= end->log_start});
  }
  const auto& linked = topics.links().LastRewoundCopyOf(id);
  // A consumer that starts below the log start may jump to the end.
  const Offset end(std::max<int64_t>({linked.rewind().offset(), linked.begin_offset(), 0}));
  if (const LeaderEpoch epoch(linked.rewind().leader_epoch()); epoch > known)
    found.push_back(
        {kLink, epoch, end, epoch, /*is_log_start=*/end <= Offset(linked.begin_offset())});
  return found;
}

const char* ToString(Truncation::Cause cause) {
  return cause == Truncation::Cause::kRestore ? "a restore"
         : cause == Truncation::Cause::kLink  ? "a link's rewind"
                                              : "the loss of an earlier partition with this number";
}

LeaderEpoch EpochOfLastTruncation(const TopicView& topics, const PartitionId& id) {
  LeaderEpoch last(0);
  for (const Truncation& each : TruncationsAfter(topics, /*group=*/"", id, last))
    last = std::max(last, each.epoch);
  return last;
}

LeaderEpoch ConfirmedEpoch(const TopicView& topics, const PartitionId& id, LeaderEpoch epoch) {
  const auto clean = topics.FindCleanEpochs(id);
  if (!clean || epoch < std::max(clean->first, EpochOfLastTruncation(topics, id))) return epoch;
  return std::max(epoch, clean->current);
}

uint32_t ChecksumOfProgress(const share::Progress& progress) {
  std::string text = absl::StrCat(progress.end.offset.value());
  for (const auto& [number, page] : progress.pages) {
    for (const share::StoredRange& range : page)
      absl::StrAppend(&text, " ", range.offsets.begin.value(), "-", range.offsets.end.value());
  }
  return Crc32c(text);
}

}  // namespace conclave::group
