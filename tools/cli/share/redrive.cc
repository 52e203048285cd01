#include "tools/cli/share/redrive.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/session/data_options.h"

namespace conclave::tools {
namespace {

// A killed command sends at most this many letters again.
constexpr int64_t kLettersPerStep = 200;

}  // namespace

Redrive::Redrive(const Options& options, AdminSession& admin, Duration timeout,
                 const StopSignal& stop)
    : options_(options),
      admin_(admin),
      stop_(stop),
      letters_(admin.access(), timeout),
      originals_(admin.access(), timeout),
      writer_(admin.access(), timeout) {
  client::ProducerOptions producer;
  // A large record may fit into its topic only with compression.
  producer.compression = Compression::kGzip;
  BoundDelivery(timeout, producer);
  writer_.MakeProducer(producer);
}

absl::Status Redrive::Run() {
  ASSIGN_OR_RETURN(const auto progress, admin_.DescribeShareOffsets(options_.group));
  RETURN_IF_ERROR(policy_.SetProgress(progress));
  ASSIGN_OR_RETURN(const Ranges ranges, FindUnsentRanges());
  for (const auto& [partition, range] : ranges) {
    // A missing permission for the progress must show before anything is sent.
    if (range.begin < range.end) RETURN_IF_ERROR(StoreProgress(partition, range.begin));
    for (Offset next = range.begin; next < range.end && stop_.received() == 0;) {
      const Offset end = std::min(range.end, Offset(next.value() + kLettersPerStep));
      RETURN_IF_ERROR(HandleRange(partition, {next, end}));
      next = end;
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<Redrive::Ranges> Redrive::FindUnsentRanges() {
  Ranges ranges;
  ASSIGN_OR_RETURN(const auto indexes, letters_.Partitions(options_.topic));
  for (const PartitionIndex index : indexes) {
    const client::TopicPartition partition{options_.topic, index};
    ASSIGN_OR_RETURN(ranges[partition], letters_.BoundsOf(partition));
  }
  const auto group = admin_.DescribeGroup(options_.progress_group);
  if (ErrorCodeOf(group.status()) == v1::GROUP_ID_NOT_FOUND) return ranges;
  RETURN_IF_ERROR(group.status());
  for (const v1::CommittedOffset& done : group->offsets()) {
    const auto range = ranges.find({done.topic(), PartitionIndex(done.partition())});
    if (range == ranges.end()) continue;
    const LeaderEpoch epoch(done.has_leader_epoch() ? done.leader_epoch() : -1);
    ASSIGN_OR_RETURN(const Offset next,
                     letters_.CheckPosition(range->first, Offset(done.offset()), epoch));
    range->second.begin = std::max(range->second.begin, next);
  }
  return ranges;
}

absl::Status Redrive::HandleRange(const client::TopicPartition& partition,
                                  RangeReader::Bounds range) {
  ASSIGN_OR_RETURN(auto read, letters_.Read(partition, range));
  std::vector<DeadLetter> letters;
  for (v1::Record& record : read) letters.emplace_back(std::move(record));
  RedrivePolicy::Originals originals = policy_.OriginsOf(letters);
  for (auto& [origin, record] : originals) {
    ASSIGN_OR_RETURN(record, originals_.Find(origin.first, origin.second));
  }
  std::vector<client::ProducerRecord> records;
  absl::Status obstacle;
  for (const DeadLetter& letter : letters) {
    obstacle = policy_.Select(partition, letter, originals, records);
    if (obstacle.ok()) continue;
    range.end = letter.offset();
    break;
  }
  RETURN_IF_ERROR(Send(records));
  RETURN_IF_ERROR(StoreProgress(partition, range.end));
  return obstacle;
}

absl::Status Redrive::Send(const std::vector<client::ProducerRecord>& records) {
  std::vector<absl::Status> results(records.size());
  for (size_t i = 0; i < records.size() && !options_.dry_run; ++i) {
    const absl::Status taken = writer_.Send(
        records[i],
        [&results, i](const client::Delivery& delivery) { results[i] = delivery.status; });
    if (!taken.ok()) results[i] = taken;
  }
  writer_.FlushProducer();
  absl::Status status;
  for (size_t i = 0; i < records.size(); ++i)
    status.Update(policy_.OnSent(records[i].topic, results[i]));
  return status;
}

absl::Status Redrive::StoreProgress(const client::TopicPartition& partition, Offset next) {
  if (options_.dry_run) return absl::OkStatus();
  v1::OffsetCommit offset;
  offset.set_topic(partition.topic);
  offset.set_partition(partition.partition.value());
  offset.set_offset(next.value());
  ASSIGN_OR_RETURN(const auto log, letters_.BoundsOf(partition));
  offset.set_leader_epoch(log.leader_epoch.value());
  ASSIGN_OR_RETURN(const auto response, admin_.SetOffsets(options_.progress_group, {offset}));
  return FirstErrorOf(response.offsets());
}

}  // namespace conclave::tools
