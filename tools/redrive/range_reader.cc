#include "tools/redrive/range_reader.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/record_conversion.h"

namespace conclave::tools {
namespace {

absl::Status ReadTimedOut(const client::TopicPartition& partition, Offset offset) {
  return MakeError(v1::REQUEST_TIMED_OUT, "cannot read offset ", offset.value(), " of ",
                   ToString(partition), " in time; run 'conclave cluster health'");
}

}  // namespace

RangeReader::RangeReader(const ClusterAccess& access, Duration timeout)
    : session_(access, timeout) {
  session_.MakeConsumer(client::ResetPolicy::kNone);
}

absl::StatusOr<RangeReader::Bounds> RangeReader::BoundsOf(const client::TopicPartition& partition) {
  if (const auto known = bounds_.find(partition); known != bounds_.end()) return known->second;
  ASSIGN_OR_RETURN(const auto answers, session_.ListOffsets(partition.topic, {partition.partition},
                                                            v1::OFFSET_SPEC_LATEST));
  return bounds_[partition] = {answers.front().log_start, answers.front().offset,
                               answers.front().leader_epoch};
}

absl::StatusOr<Offset> RangeReader::CheckPosition(const client::TopicPartition& partition,
                                                  Offset position, LeaderEpoch epoch) {
  ASSIGN_OR_RETURN(const Bounds log, BoundsOf(partition));
  if (epoch < LeaderEpoch(0) || epoch >= log.leader_epoch) return position;
  // A consumer with a reset policy goes back to the truncation by itself.
  DataSession session(session_.access(), session_.timeout());
  client::Consumer& consumer = session.MakeConsumer(client::ResetPolicy::kEarliest);
  session.Run([&] { consumer.Assign({{partition, client::StartAt::At(position, epoch)}}); });
  const MonotonicTime deadline = session.clock().Now() + session.timeout();
  while (session.clock().Now() < deadline) {
    ASSIGN_OR_RETURN(const auto parts, session.Poll(1, Duration::Milliseconds(50)));
    for (const client::PartitionRecords& part : parts) {
      if (!part.records.empty()) return std::min(position, part.records.front().offset);
    }
    const std::optional<Offset> checked = session.Run([&] {
      return consumer.PositionEpoch(partition) >= log.leader_epoch ? consumer.Position(partition)
                                                                   : std::nullopt;
    });
    if (checked) return std::min(position, *checked);
  }
  return ReadTimedOut(partition, position);
}

absl::StatusOr<std::vector<v1::Record>> RangeReader::Read(const client::TopicPartition& partition,
                                                          Bounds& range) {
  return ReadWithin(session_.timeout(), partition, range);
}

absl::StatusOr<std::vector<v1::Record>> RangeReader::ReadWithin(
    Duration timeout, const client::TopicPartition& partition, Bounds& range) {
  // Passing over this many records is cheaper than a new stream.
  constexpr int64_t kMaxGap = 1000;
  constexpr size_t kEnoughBytes = 8 << 20;
  size_t bytes = 0;
  Offset position = PositionIn(partition);
  if (std::exchange(is_stuck_, false) || position < Offset(0) || position > range.begin ||
      range.begin.value() - position.value() > kMaxGap) {
    position = range.begin;
    session_.Run([&] {
      session_.consumer().Assign({{partition, client::StartAt::At(position)}});
      session_.consumer().Seek(partition, client::StartAt::At(position));
    });
  }
  const MonotonicTime deadline = session_.clock().Now() + timeout;
  std::vector<v1::Record> records;
  for (; position < range.end; position = std::max(position, PositionIn(partition))) {
    if (session_.clock().Now() >= deadline) {
      has_timed_out_ = is_stuck_ = true;
      // An unreadable record before the range does not matter. The second attempt seeks past it.
      if (position < range.begin) return ReadWithin(timeout, partition, range);
      return ReadTimedOut(partition, position);
    }
    // One compressed batch can be very large, so each poll takes only one wanted record.
    const auto most = static_cast<size_t>(std::max<int64_t>(range.begin - position, 1));
    ASSIGN_OR_RETURN(const auto parts, session_.Poll(most, Duration::Milliseconds(200)));
    for (const client::PartitionRecords& part : parts) {
      for (const RecordView& record : part.records) {
        if (record.offset < range.begin || record.offset >= range.end) continue;
        FillRecord(record, records.emplace_back());
        if ((bytes += records.back().ByteSizeLong()) >= kEnoughBytes) range.end = record.offset + 1;
      }
    }
  }
  return records;
}

absl::StatusOr<std::optional<v1::Record>> RangeReader::Find(const client::TopicPartition& partition,
                                                            Offset offset) {
  ASSIGN_OR_RETURN(const Bounds log, BoundsOf(partition));
  if (offset < log.begin || offset >= log.end) return std::nullopt;
  Bounds range{offset, offset + 1};
  const Duration timeout =
      has_timed_out_ ? std::min(session_.timeout(), Duration::Seconds(2)) : session_.timeout();
  ASSIGN_OR_RETURN(auto records, ReadWithin(timeout, partition, range));
  if (records.empty()) return std::nullopt;
  return std::move(records.front());
}

Offset RangeReader::PositionIn(const client::TopicPartition& partition) {
  return session_.Run([&] { return session_.consumer().Position(partition).value_or(Offset(-1)); });
}

}  // namespace conclave::tools
