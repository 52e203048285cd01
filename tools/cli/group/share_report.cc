#include "tools/cli/group/share_report.h"

#include <cstdint>
#include <iostream>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/config/retention_changes.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

std::string OldestAgeText(const v1::SharePartitionDescription& numbers) {
  if (!numbers.has_oldest_age_ms()) return "-";
  const int64_t seconds = numbers.oldest_age_ms() / 1000;
  if (seconds < 120) return absl::StrCat(seconds, "s");
  return seconds < 7200 ? absl::StrCat(seconds / 60, "m") : absl::StrCat(seconds / 3600, "h");
}

std::vector<std::string> ShareRow(const std::string& topic, const std::string& partition,
                                  const v1::SharePartitionDescription& numbers) {
  std::vector<std::string> row = {
      topic, partition, numbers.has_start_offset() ? absl::StrCat(numbers.start_offset()) : "-"};
  for (const int64_t count : {numbers.waiting(), numbers.locked(), numbers.delayed()})
    row.push_back(numbers.error().code() == v1::NONE ? absl::StrCat(count) : "-");
  row.push_back(OldestAgeText(numbers));
  const v1::ShareTotals& totals = numbers.totals();
  for (const int64_t count :
       {totals.accepted(), totals.dead_letters(), totals.discarded(), totals.deleted()})
    row.push_back(absl::StrCat(count));
  return row;
}

Json ShareNumbersToJson(const v1::SharePartitionDescription& numbers) {
  const absl::Status status = StatusFromError(numbers.error());
  const auto if_known = [&](int64_t count) { return status.ok() ? Json(count) : Json(); };
  return {{"waiting", if_known(numbers.waiting())},
          {"locked", if_known(numbers.locked())},
          {"delayed", if_known(numbers.delayed())},
          {"archiving", if_known(numbers.archiving())},
          {"oldest_age_ms", numbers.has_oldest_age_ms() ? Json(numbers.oldest_age_ms()) : Json()},
          {"accepted", numbers.totals().accepted()},
          {"dead_letters", numbers.totals().dead_letters()},
          {"discarded", numbers.totals().discarded()},
          {"deleted_unread", numbers.totals().deleted()},
          {"dead_letter_problem", numbers.dead_letter_problem()},
          {"read_problem", numbers.read_problem()},
          {"error", status.ok() ? Json() : Json(Describe(status))}};
}

}  // namespace

Json ShareSumsToJson(const ShareProgress& progress) {
  v1::SharePartitionDescription sum = progress.sum();
  for (const v1::SharePartitionDescription& each : progress.partitions()) {
    if (each.error().code() != v1::NONE) *sum.mutable_error() = each.error();
  }
  return ShareNumbersToJson(sum);
}

void AddShareProgress(const ShareProgress& progress, Json& object) {
  Json partitions = Json::Array();
  for (const v1::SharePartitionDescription& each : progress.partitions()) {
    Json partition = ShareNumbersToJson(each);
    partition.Set("topic", each.topic());
    partition.Set("partition", each.partition());
    partition.Set("start_offset", each.has_start_offset() ? Json(each.start_offset()) : Json());
    partitions.Add(partition);
  }
  object.Set("lag", progress.CompleteLag() ? Json(*progress.CompleteLag()) : Json());
  object.Set("queue", ShareSumsToJson(progress));
  object.Set("offsets", partitions);
}

void PrintShareProgress(const ShareProgress& progress) {
  const v1::SharePartitionDescription& sum = progress.sum();
  std::vector<std::vector<std::string>> rows;
  for (const v1::SharePartitionDescription& each : progress.partitions())
    rows.push_back(ShareRow(each.topic(), absl::StrCat(each.partition()), each));
  if (rows.size() > 1) rows.push_back(ShareRow("(total)", "-", sum));
  PrintTable({"TOPIC", "PARTITION", "START", "WAITING", "LOCKED", "DELAYED", "OLDEST", "ACCEPTED",
              "DEAD", "DISCARDED", "DELETED UNREAD"},
             rows);
  if (!sum.dead_letter_problem().empty()) {
    std::cout << "\nDead letters cannot be written (" << sum.archiving()
              << " waiting): " << Printable(sum.dead_letter_problem()) << '\n';
  }
  if (!sum.read_problem().empty()) {
    std::cout << "\nRecords cannot be read: " << Printable(sum.read_problem())
              << "\nRun 'conclave cluster health'. If the records are lost for good, 'conclave "
                 "topic delete-records' gives them up, with all earlier ones.\n"
              << kLinksFollowDeletions << ".\n";
  }
  if (sum.totals().discarded() > 0) {
    std::cout << "\nDISCARDED: these records have failed while the group had no "
                 "errors.deadletterqueue.topic.name.\n";
  }
  if (sum.totals().deleted() > 0) {
    std::cout << "\nDELETED UNREAD: these records were deleted before a worker had finished them; "
                 "check the topic's retention and compaction.\n";
  }
}

std::string ShareLagText(const ShareProgress& progress) {
  return progress.lag() ? absl::StrCat(progress.is_partial() ? ">=" : "", *progress.lag()) : "-";
}

std::string ShareListNote(const ShareProgress& progress) {
  const v1::SharePartitionDescription& sum = progress.sum();
  std::vector<std::string> parts;
  const auto add = [&](int64_t count, const char* what) {
    if (count > 0) parts.push_back(absl::StrCat(count, " ", what));
  };
  add(sum.waiting(), "waiting");
  add(sum.locked(), "locked");
  add(sum.delayed(), "delayed");
  add(sum.totals().dead_letters(), "dead");
  add(sum.totals().discarded(), "discarded");
  add(sum.totals().deleted(), "deleted unread");
  if (sum.has_oldest_age_ms()) parts.push_back("oldest " + OldestAgeText(sum));
  if (!sum.dead_letter_problem().empty()) parts.push_back("cannot write dead letters");
  if (!sum.read_problem().empty()) parts.push_back("cannot read records");
  if (progress.is_partial()) parts.push_back(progress.Note());
  return absl::StrJoin(parts, ", ");
}

}  // namespace conclave::tools
