#include "tools/cli/queue/range_reader.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/record_conversion.h"

namespace conclave::tools {

RangeReader::RangeReader(const ClusterAccess& access, Duration timeout)
    : session_(access, timeout) {
  session_.MakeConsumer(client::ResetPolicy::kNone);
}

absl::StatusOr<RangeReader::Bounds> RangeReader::BoundsOf(const client::TopicPartition& partition) {
  if (const auto known = bounds_.find(partition); known != bounds_.end()) return known->second;
  ASSIGN_OR_RETURN(const auto answers, session_.ListOffsets(partition.topic, {partition.partition},
                                                            v1::OFFSET_SPEC_LATEST));
  return bounds_[partition] = {answers.front().log_start, answers.front().offset};
}

absl::StatusOr<std::vector<v1::Record>> RangeReader::Read(const client::TopicPartition& partition,
                                                          Bounds range) {
  // Passing over this many records is cheaper than a new stream.
  constexpr int64_t kMaxGap = 1000;
  Offset position = PositionIn(partition);
  if (position < Offset(0) || position > range.begin ||
      range.begin.value() - position.value() > kMaxGap) {
    position = range.begin;
    session_.Run([&] {
      session_.consumer().Assign({{partition, client::StartAt::At(position)}});
      session_.consumer().Seek(partition, client::StartAt::At(position));
    });
  }
  const MonotonicTime deadline = session_.clock().Now() + session_.timeout();
  std::vector<v1::Record> records;
  for (; position < range.end; position = std::max(position, PositionIn(partition))) {
    if (session_.clock().Now() >= deadline) {
      return MakeError(
          v1::REQUEST_TIMED_OUT,
          absl::StrCat("cannot read offset ", position.value(), " of ", ToString(partition),
                       " in time; run 'conclave cluster health'"));
    }
    const auto most = static_cast<size_t>(range.end.value() - position.value());
    ASSIGN_OR_RETURN(const auto parts, session_.Poll(most, Duration::Milliseconds(200)));
    for (const client::PartitionRecords& part : parts) {
      for (const RecordView& record : part.records) {
        if (record.offset >= range.begin && record.offset < range.end)
          FillRecord(record, records.emplace_back());
      }
    }
  }
  return records;
}

absl::StatusOr<std::optional<v1::Record>> RangeReader::Find(const client::TopicPartition& partition,
                                                            Offset offset) {
  ASSIGN_OR_RETURN(const Bounds log, BoundsOf(partition));
  if (offset < log.begin || offset >= log.end) return std::nullopt;
  ASSIGN_OR_RETURN(auto records, Read(partition, {offset, Offset(offset.value() + 1)}));
  if (records.empty()) return std::nullopt;
  return std::move(records.front());
}

Offset RangeReader::PositionIn(const client::TopicPartition& partition) {
  return session_.Run([&] { return session_.consumer().Position(partition).value_or(Offset(-1)); });
}

}  // namespace conclave::tools
