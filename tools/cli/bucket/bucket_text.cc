#include "tools/cli/bucket/bucket_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/data/metadata/offsets_topic.h"
#include "conclave/v1/health.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/base/time_parser.h"

namespace conclave::tools {
namespace {

constexpr size_t kMaxListedNames = 20;

struct BucketSums {
  uint64_t lag_bytes = 0;
  int64_t lag_ms = 0;
  uint64_t written_bytes = 0;
  uint64_t read_bytes = 0;
  std::map<std::string, uint64_t> requests;
  std::map<std::string, uint64_t> errors;
};

BucketSums SumsOf(const v1::GetBucketResponse& status) {
  BucketSums sums;
  for (const auto& [id, report] : status.brokers()) {
    sums.lag_ms = std::max(sums.lag_ms, report.metadata().lag_ms());
    for (const v1::UploadReport& shard : report.uploads()) {
      sums.lag_bytes += shard.lag_bytes();
      sums.lag_ms = std::max(sums.lag_ms, shard.lag_ms());
    }
    sums.written_bytes += report.written_bytes();
    sums.read_bytes += report.read_bytes();
    for (const auto& [kind, count] : report.requests()) sums.requests[kind] += count;
    for (const auto& [reason, count] : report.errors()) sums.errors[reason] += count;
  }
  return sums;
}

const char* UseText(v1::BucketTopic::Use use) {
  if (use == v1::BucketTopic::TIERED) return "tiered";
  if (use == v1::BucketTopic::BACKUP) return "backup";
  return use == v1::BucketTopic::DRAINING ? "draining" : "none";
}

std::string CountsText(const std::map<std::string, uint64_t>& counts) {
  if (counts.empty()) return "none";
  return absl::StrJoin(counts, ", ", [](std::string* out, const auto& entry) {
    absl::StrAppend(out, entry.second, " ", entry.first);
  });
}

Json CountsJson(const std::map<std::string, uint64_t>& counts) {
  Json json = Json::Object();
  for (const auto& [name, count] : counts) json.Set(name, count);
  return json;
}

// Returns a line with the heading and the first names; empty if there are no names.
std::string ListLine(const std::string& heading, std::vector<std::string> names) {
  if (names.empty()) return "";
  if (const size_t count = names.size(); count > kMaxListedNames) {
    names.resize(kMaxListedNames);
    names.push_back(absl::StrCat("and ", count - kMaxListedNames, " more (see --output json)"));
  }
  return absl::StrCat(heading, ": ", Printable(absl::StrJoin(names, ", ")), "\n");
}

std::string FindingsText(const v1::GetBucketResponse& status) {
  std::string text;
  for (const v1::HealthFinding& finding : status.findings()) {
    absl::StrAppend(&text, "\n", Printable(finding.what()),
                    "\n  Cause: ", Printable(finding.cause()),
                    "\n  Next step: ", Printable(finding.next_step()), "\n");
  }
  return text;
}

}  // namespace

std::string TopicsWithoutBackupText(const v1::GetBucketResponse& status) {
  std::map<v1::BucketTopic::Use, std::vector<std::string>> names;
  for (const v1::BucketTopic& topic : status.topics()) names[topic.use()].push_back(topic.name());
  return ListLine("Draining topics, whose new records have no backup",
                  names[v1::BucketTopic::DRAINING]) +
         ListLine("Topics without a backup (set remote.storage.enable=true)",
                  names[v1::BucketTopic::NONE]);
}

std::string BucketStatusText(const v1::GetBucketResponse& status) {
  if (!status.has_bucket())
    return "The cluster has no bucket, and so no backup. See 'conclave bucket set --help'.\n" +
           FindingsText(status);
  const BucketSums sums = SumsOf(status);
  uint64_t stored = 0;
  std::map<v1::BucketTopic::Use, std::vector<std::string>> topics;
  for (const v1::BucketTopic& topic : status.topics()) {
    stored += topic.bytes();
    topics[topic.use()].push_back(
        topic.bytes() == 0 ? topic.name()
                           : absl::StrCat(topic.name(), " (", SizeText(topic.bytes()), ")"));
  }
  return absl::StrCat(
      "Bucket: ", Printable(status.bucket().url()), "\nStored records: ", SizeText(stored),
      "\nWaiting for their upload: about ", SizeText(sums.lag_bytes), ", the oldest for ",
      sums.lag_ms / 1000, " s",
      status.unknown_partitions() == 0
          ? ""
          : absl::StrCat("; unknown for ", status.unknown_partitions(), " partitions"),
      "\n", CutLine(status.cut()), "Since the brokers started: ", SizeText(sums.written_bytes),
      " uploaded, ", SizeText(sums.read_bytes), " downloaded\n",
      "Requests: ", CountsText(sums.requests), "\nFailed requests: ", CountsText(sums.errors),
      "\n\n", ListLine("Tiered topics", topics[v1::BucketTopic::TIERED]),
      ListLine("Compacted topics with a backup", topics[v1::BucketTopic::BACKUP]),
      TopicsWithoutBackupText(status), FindingsText(status));
}

Json BucketStatusJson(const v1::GetBucketResponse& status) {
  const BucketSums sums = SumsOf(status);
  Json topics = Json::Array();
  for (const v1::BucketTopic& topic : status.topics())
    topics.Add({{"name", topic.name()}, {"use", UseText(topic.use())}, {"bytes", topic.bytes()}});
  Json problems = Json::Array();
  for (const v1::HealthFinding& finding : status.findings()) {
    problems.Add(
        {{"what", finding.what()}, {"cause", finding.cause()}, {"next_step", finding.next_step()}});
  }
  return {{"url", status.has_bucket() ? Json(status.bucket().url()) : Json()},
          {"rehearsal", status.bucket().is_rehearsal()},
          {"lag_bytes", sums.lag_bytes},
          {"lag_ms", status.unknown_partitions() == 0 ? Json(sums.lag_ms) : Json()},
          {"unknown_partitions", status.unknown_partitions()},
          {"cut", CutJson(status.cut())},
          {"written_bytes", sums.written_bytes},
          {"read_bytes", sums.read_bytes},
          {"requests", CountsJson(sums.requests)},
          {"errors", CountsJson(sums.errors)},
          {"topics_to_purge", status.bucket().topics_to_purge_size()},
          {"topics", topics},
          {"problems", problems}};
}

std::string RestoreText(const v1::SetBucketResponse& restored, bool is_rehearsal) {
  std::vector<std::string> filled, empty, deleted, fewer, cut, unlisted;
  for (const v1::RestoredTopic& topic : restored.topics()) {
    int64_t offsets = 0;
    for (int i = 0; i < topic.partitions_size(); ++i) {
      offsets += topic.partitions(i).log_end_offset() - topic.partitions(i).log_start_offset();
      if (topic.partitions(i).cut_transactions() > 0)
        cut.push_back(absl::StrCat(topic.name(), "-", i));
      if (topic.partitions(i).has_unlisted_records())
        unlisted.push_back(absl::StrCat(topic.name(), "-", i));
    }
    if (topic.replication_factor() < topic.former_replication_factor())
      fewer.push_back(topic.name());
    if (topic.name() == kTransactionStateTopic) continue;
    (topic.is_deleted() ? deleted
     : offsets > 0      ? filled
                        : empty)
        .push_back(offsets > 0 ? absl::StrCat(topic.name(), " (", offsets, " offsets)")
                               : topic.name());
  }
  return absl::StrCat(
      "This cluster is restored from the cluster ", IdText(restored.source_cluster_id()),
      ". The metadata is from ", IsoTimeText(restored.backup_unix_ms()), ".\n",
      ListLine("Topics with records", filled),
      ListLine("Topics without records in the bucket", empty),
      ListLine("Deleted topics, which can be undeleted", deleted),
      ListLine("Topics with fewer replicas than before", fewer),
      ListLine("Partitions that may lack the last records of a committed transaction", cut),
      ListLine("Empty partitions whose first upload has no root, and stays unread in the bucket",
               unlisted),
      ListLine("Users that existed here already, and do not get their old passwords",
               {restored.kept_users().begin(), restored.kept_users().end()}),
      "Records that the old cluster had not uploaded are missing. Each partition ends at its own "
      "last upload, so a transaction may be present in some partitions only.\n",
      is_rehearsal ? "This is a rehearsal: the cluster neither uploads nor deletes. Its reads fail "
                     "once the owner of the bucket has deleted what they need.\n"
                   : "This cluster owns the bucket now. The old cluster stops its uploads and "
                     "deletions by itself, so its credentials need not be revoked.\n");
}

Json RestoreJson(const v1::SetBucketResponse& restored) {
  Json topics = Json::Array();
  for (const v1::RestoredTopic& topic : restored.topics()) {
    Json partitions = Json::Array();
    for (const v1::RestoredPartition& partition : topic.partitions()) {
      partitions.Add({{"in_bucket", partition.is_in_bucket()},
                      {"unlisted_records", partition.has_unlisted_records()},
                      {"log_start_offset", partition.log_start_offset()},
                      {"log_end_offset", partition.log_end_offset()},
                      {"cut_transactions", partition.cut_transactions()}});
    }
    topics.Add({{"name", topic.name()},
                {"deleted", topic.is_deleted()},
                {"replication_factor", topic.replication_factor()},
                {"former_replication_factor", topic.former_replication_factor()},
                {"partitions", partitions}});
  }
  Json users = Json::Array();
  for (const std::string& user : restored.kept_users()) users.Add(user);
  return {{"source_cluster_id", IdText(restored.source_cluster_id())},
          {"backup_unix_ms", restored.backup_unix_ms()},
          {"topics", topics},
          {"kept_users", users},
          {"cut", CutJson(restored.cut())},
          {"uses_newest_offsets", restored.uses_newest_offsets()}};
}

}  // namespace conclave::tools
