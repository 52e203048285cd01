#include "tools/cli/queue/redrive.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/session/data_options.h"

namespace conclave::tools {
namespace {

// A killed command sends at most this many letters again.
constexpr int64_t kLettersPerStep = 200;
constexpr size_t kMaxRecentLetters = 100'000;
constexpr int64_t kMaxLetterWarnings = 20;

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
  std::set<std::string> unread(options_.destinations.begin(), options_.destinations.end());
  const bool previews_all = options_.dry_run && unread.empty();
  for (const auto& each : progress.partitions()) {
    unread.erase(each.topic());
    if (previews_all || std::ranges::count(options_.destinations, each.topic()) > 0)
      destinations_.insert({each.topic(), PartitionIndex(each.partition())});
  }
  // After a typing error, --skip-invalid would pass over all letters.
  if (!unread.empty()) {
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("the group does not read topic \"", *unread.begin(),
                                  "\", or you may not describe that topic; check --to"));
  }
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
  std::erase_if(letters,
                [&](const DeadLetter& letter) { return !letter.IsOfGroup(options_.group); });
  ASSIGN_OR_RETURN(const Originals originals, ReadOriginals(letters));
  std::vector<client::ProducerRecord> records;
  absl::Status obstacle;
  for (const DeadLetter& letter : letters) {
    auto record = RecordOf(letter, originals);
    if (record.ok()) {
      if (!IsDuplicate(letter, *record)) records.push_back(*std::move(record));
      continue;
    }
    ++counts_.invalid;
    const std::string why =
        absl::StrCat("the dead letter at offset ", letter.offset().value(), " of ",
                     ToString(partition), " cannot be sent back: ", record.status().message());
    if (!options_.skips_invalid && !options_.dry_run) {
      obstacle = MakeError(
          v1::INVALID_RECORD,
          why + ". The command has stopped there; --skip-invalid passes over such letters");
      range.end = letter.offset();
      break;
    }
    LOG_IF(WARNING, counts_.invalid <= kMaxLetterWarnings) << why;
  }
  RETURN_IF_ERROR(Send(records));
  RETURN_IF_ERROR(StoreProgress(partition, range.end));
  return obstacle;
}

absl::StatusOr<Redrive::Originals> Redrive::ReadOriginals(const std::vector<DeadLetter>& letters) {
  Originals originals;
  for (const DeadLetter& letter : letters) {
    const auto origin = letter.origin();
    if (origin && destinations_.contains(origin->first)) originals.try_emplace(*origin);
  }
  for (auto& [origin, record] : originals) {
    ASSIGN_OR_RETURN(record, originals_.Find(origin.first, origin.second));
  }
  return originals;
}

absl::StatusOr<client::ProducerRecord> Redrive::RecordOf(const DeadLetter& letter,
                                                         const Originals& originals) const {
  const auto origin = letter.origin();
  if (!origin || !originals.contains(*origin))
    return MakeError(v1::INVALID_RECORD,
                     "its headers name no partition that the group reads in the topics of --to");
  return letter.RecordToSend(originals.at(*origin), options_.trusts_copies);
}

// A failover can write a dead letter twice.
bool Redrive::IsDuplicate(const DeadLetter& letter, const client::ProducerRecord& record) {
  if (recent_.size() >= kMaxRecentLetters) recent_.clear();
  const size_t hash = std::hash<std::optional<std::string>>()(record.value);
  if (recent_.emplace(letter.origin().value(), hash).second) return false;
  ++counts_.duplicates;
  return true;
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
  for (size_t i = 0; i < records.size(); ++i) {
    if (results[i].ok()) ++counts_.sent[records[i].topic];
    const v1::ErrorCode code = ErrorCodeOf(results[i]);
    if (code != v1::MESSAGE_TOO_LARGE && code != v1::INVALID_RECORD) {
      status.Update(results[i]);
      continue;
    }
    ++counts_.invalid;
    const std::string why =
        absl::StrCat("the topic refuses the record of a dead letter: ", results[i].message());
    LOG_IF(WARNING, options_.skips_invalid && counts_.invalid <= kMaxLetterWarnings) << why;
    if (!options_.skips_invalid)
      status.Update(MakeError(code, why + ". --skip-invalid passes over such letters. The next run "
                                          "repeats the letters near this one"));
  }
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
