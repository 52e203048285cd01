#include "tools/redrive/dead_letter_log.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"

namespace conclave::tools {

absl::Status DeadLetterLog::Open(const std::string& topic) {
  ASSIGN_OR_RETURN(const auto indexes, reader_.Partitions(topic));
  auto group = admin_.DescribeGroup(progress_group_);
  if (ErrorCodeOf(group.status()) == v1::GROUP_ID_NOT_FOUND) group.emplace();
  RETURN_IF_ERROR(group.status());
  for (const PartitionIndex index : indexes) {
    auto& [log, handled] = partitions_[{topic, index}];
    ASSIGN_OR_RETURN(log, reader_.BoundsOf({topic, index}));
    for (const v1::CommittedOffset& done : group->offsets()) {
      if (done.topic() != topic || done.partition() != index.value()) continue;
      handled = HandledOffsets(Offset(done.offset()), done.metadata());
      const LeaderEpoch epoch(done.has_leader_epoch() ? done.leader_epoch() : -1);
      ASSIGN_OR_RETURN(const Offset end,
                       reader_.CheckPosition({topic, index}, handled.end(), epoch));
      handled.Truncate(std::min(end, log.end));
    }
    handled.Add(Offset(), log.begin);
  }
  return absl::OkStatus();
}

int64_t DeadLetterLog::CountLeft() const {
  int64_t left = 0;
  for (const auto& [name, partition] : partitions_)
    left += partition.handled.CountLeft(partition.log.end);
  return left;
}

absl::Status DeadLetterLog::Scan(const Visitor& visit) {
  // A killed redrive sends at most this many letters again.
  constexpr int64_t kLettersPerStep = 200;
  for (const auto& [name, partition] : partitions_) {
    for (Offset next = partition.handled.next(); next < partition.log.end;) {
      RangeReader::Bounds range{next, std::min(partition.log.end, next + kLettersPerStep)};
      ASSIGN_OR_RETURN(auto records, reader_.Read(name, range));
      next = range.end;
      std::vector<DeadLetter> letters;
      for (v1::Record& record : records) {
        if (!partition.handled.Contains(Offset(record.offset())))
          letters.emplace_back(std::move(record));
      }
      ASSIGN_OR_RETURN(const bool continues, visit(name, range, letters));
      if (!continues) return absl::OkStatus();
    }
  }
  return absl::OkStatus();
}

absl::Status DeadLetterLog::Store(const client::TopicPartition& partition,
                                  const HandledOffsets& handled) {
  partitions_.at(partition).handled = handled;
  v1::OffsetCommit offset;
  offset.set_topic(partition.topic);
  offset.set_partition(partition.partition.value());
  offset.set_offset(handled.next().value());
  offset.set_metadata(handled.Encode());
  offset.set_leader_epoch(partitions_.at(partition).log.leader_epoch.value());
  ASSIGN_OR_RETURN(const auto response, admin_.SetOffsets(progress_group_, {offset}));
  return FirstErrorOf(response.offsets());
}

}  // namespace conclave::tools
