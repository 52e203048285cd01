#include "controller/bucket/bucket_status.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"
#include "common/data/config/retention_changes.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave::controller {
namespace {

v1::HealthFinding BucketFinding(v1::HealthProblem problem, std::string what, std::string cause,
                                std::string next_step) {
  v1::HealthFinding finding;
  finding.set_problem(problem);
  finding.set_what(std::move(what));
  finding.set_cause(std::move(cause));
  finding.set_next_step(std::move(next_step));
  return finding;
}

std::optional<v1::HealthFinding> FindUnusedBucket(const MetadataImage& image) {
  const v1::BucketRecord& bucket = image.bucket().record();
  if (bucket.is_restoring()) {
    return BucketFinding(v1::HEALTH_PROBLEM_BUCKET_UNUSED, "No partition is served.",
                         "A restore from the bucket has not finished.",
                         "Wait. The cluster finishes it by itself, and reports here if it cannot.");
  }
  std::optional<v1::HealthFinding> finding;
  if (bucket.is_rehearsal()) {
    finding = BucketFinding(v1::HEALTH_PROBLEM_BUCKET_UNUSED, "New records have no backup.",
                            "This cluster only rehearses a restore.",
                            "Remove the cluster after the rehearsal.");
  }
  for (auto topic = image.topics_including_deleted().begin();
       !image.bucket().is_set() && !finding && topic != image.topics_including_deleted().end();
       ++topic) {
    if (topic->second->deletion || !AsksForUploads(topic->second->configs)) continue;
    finding =
        BucketFinding(v1::HEALTH_PROBLEM_BUCKET_UNUSED,
                      absl::StrCat("Topics such as ", topic->second->name,
                                   " have remote.storage.enable=true, but are not uploaded."),
                      "The cluster has no bucket.", "Give it one with 'conclave bucket set URL'.");
  }
  if (finding) finding->set_is_warning(true);
  return finding;
}

std::optional<v1::HealthFinding> FindOldCut(const v1::CutReport& cut) {
  if (!cut.is_behind()) return std::nullopt;
  v1::HealthFinding finding = BucketFinding(
      v1::HEALTH_PROBLEM_BUCKET_BEHIND,
      absl::StrCat("After a restore, groups would repeat the work of at least ",
                   cut.age_ms() / 1000, " s."),
      absl::StrCat("The next consistent cut waits for ",
                   cut.held_back_by().empty() ? "the store" : cut.held_back_by(), "."),
      "Check that the partition has a leader, and look for an old transaction with 'conclave "
      "transaction list'.");
  finding.set_is_warning(true);
  return finding;
}

// This is only a warning, because a restore waits until all other findings have ended.
v1::HealthFinding OmittedGroupsFinding(const v1::CutReport& cut) {
  v1::HealthFinding finding = BucketFinding(
      v1::HEALTH_PROBLEM_BUCKET_BEHIND,
      absl::StrCat("The backup lacks the offsets of the ", cut.omitted_groups(),
                   " large groups. After a restore, they would start at their first records."),
      "The offsets of all groups together are too large for a consistent cut.",
      "Find unused groups with 'conclave group list', and remove them with 'conclave group "
      "delete'. To find the user whose groups need the most room, search the logs of the brokers "
      "for 'the backup has no room'.");
  finding.set_is_warning(true);
  return finding;
}

std::optional<v1::HealthFinding> FindProblemOfBroker(BrokerId id, const v1::BucketReport& report) {
  std::string cause;
  int loading = 0;
  int64_t lag_ms = report.metadata().is_behind() ? report.metadata().lag_ms() : 0;
  for (const v1::UploadReport& shard : report.uploads()) {
    if (cause.empty()) cause = shard.failure();
    if (shard.is_behind()) lag_ms = std::max(lag_ms, shard.lag_ms());
    loading += shard.loading();
  }
  if (!report.problem().empty())
    cause = report.problem() + (cause.empty() ? "" : ". Also, " + cause);
  const std::string broker = absl::StrCat("Broker ", id.value());
  const std::string unserved = absl::StrCat(" does not serve ", loading, " of its partitions yet.");
  if (!cause.empty()) {
    return BucketFinding(
        v1::HEALTH_PROBLEM_BUCKET_FAILS,
        broker + (loading > 0 ? unserved : " cannot use the bucket."), cause,
        absl::StrCat(
            "Remove the cause; see docs/bucket.md. Until then, the "
            "disks keep all records that are not uploaded, and retention and delete-records free "
            "nothing in tiered topics. If a disk fills, see 'A disk is full' in "
            "docs/emergencies.md. ",
            kLinksFollowDeletions, "."));
  }
  if (loading > 0) {
    return BucketFinding(v1::HEALTH_PROBLEM_BUCKET_BEHIND, broker + unserved,
                         "It is loading them from the bucket.", "Wait until it has finished.");
  }
  if (report.cut().omitted_groups() > 0) return OmittedGroupsFinding(report.cut());
  if (lag_ms == 0) return FindOldCut(report.cut());
  v1::HealthFinding finding = BucketFinding(
      v1::HEALTH_PROBLEM_BUCKET_BEHIND,
      absl::StrCat(broker, " has waited ", lag_ms / 1000, " s to upload some records."),
      "A transaction is open, its uploads are slower than its producers, or a topic with many "
      "records has just become "
      "tiered.",
      "Watch the lag in 'conclave bucket status'. If it grows, check the bandwidth to the store.");
  finding.set_is_warning(true);
  return finding;
}

v1::BucketTopic DescribeBucketTopic(const MetadataImage& image, const Topic& topic) {
  v1::BucketTopic described;
  described.set_name(topic.name);
  for (int32_t i = 0; i < static_cast<int32_t>(topic.partitions.size()); ++i) {
    const PartitionTier tier = PartitionTier::Of(image, topic, PartitionIndex(i));
    described.set_bytes(described.bytes() + tier.pointer.record_bytes());
    if (tier.mode == TierMode::kNone && tier.HasRecords())
      described.set_use(v1::BucketTopic::DRAINING);
    if (tier.mode != TierMode::kNone)
      described.set_use(tier.mode == TierMode::kTiered ? v1::BucketTopic::TIERED
                                                       : v1::BucketTopic::BACKUP);
  }
  return described;
}

// Returns how many partitions each broker should upload.
std::map<int32_t, int32_t> CountUploadedByLeader(const MetadataImage& image) {
  std::map<int32_t, int32_t> counts;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (TierModeOf(image, *topic) == TierMode::kNone) continue;
    for (const Partition& partition : topic->partitions) ++counts[partition.leader.value()];
  }
  return counts;
}

int32_t CountUnknownLags(const MetadataImage& image, const v1::GetBucketResponse& status) {
  std::map<int32_t, int32_t> expected = CountUploadedByLeader(image);
  for (const auto& [broker, report] : status.brokers()) {
    for (const v1::UploadReport& shard : report.uploads())
      expected[broker] -= shard.has_measured() ? shard.measured() : expected[broker];
  }
  int32_t unknown = 0;
  for (const auto& [broker, missing] : expected) unknown += std::max(missing, 0);
  return unknown;
}

// A partition without a leader, or with a leader that has not answered, counts as not flushed.
int32_t CountUnflushed(const MetadataImage& image, const v1::GetBucketResponse& status) {
  std::map<int32_t, int32_t> expected = CountUploadedByLeader(image);
  const int64_t flushes = image.bucket().record().flushes();
  bool has_metadata = false;
  for (const auto& [broker, report] : status.brokers()) {
    has_metadata =
        has_metadata || (report.metadata().flushed() > 0 && report.metadata().flushes() >= flushes);
    for (const v1::UploadReport& shard : report.uploads())
      expected[broker] -= shard.flushes() >= flushes ? shard.flushed() : 0;
  }
  int32_t unflushed = has_metadata ? 0 : 1;
  for (const auto& [broker, missing] : expected) unflushed += std::max(missing, 0);
  return unflushed;
}

}  // namespace

std::vector<v1::HealthFinding> FindBucketProblems(const MetadataImage& image,
                                                  const BrokerAnswers& brokers) {
  std::vector<v1::HealthFinding> findings;
  if (auto unused = FindUnusedBucket(image)) findings.push_back(*std::move(unused));
  for (const auto& [id, answer] : brokers) {
    auto finding = answer.ok() && image.bucket().is_set()
                       ? FindProblemOfBroker(id, answer->bucket())
                       : std::nullopt;
    if (finding) findings.emplace_back(*std::move(finding)).set_broker_id(id.value());
  }
  return findings;
}

v1::GetBucketResponse DescribeBucket(const MetadataImage& image, const BrokerAnswers& brokers) {
  v1::GetBucketResponse status;
  for (v1::HealthFinding& finding : FindBucketProblems(image, brokers))
    *status.add_findings() = std::move(finding);
  if (!image.bucket().is_set()) return status;
  *status.mutable_bucket() = image.bucket().record();
  std::map<std::string, const Topic*> topics;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (!topic->deletion && topic->name != kTransactionStateTopic) topics[topic->name] = &*topic;
  }
  for (const auto& [name, topic] : topics)
    *status.add_topics() = DescribeBucketTopic(image, *topic);
  for (const auto& [id, answer] : brokers) {
    if (answer.ok()) (*status.mutable_brokers())[id.value()] = answer->bucket();
    if (answer.ok() && answer->bucket().has_cut() && !status.has_cut())
      *status.mutable_cut() = answer->bucket().cut();
  }
  status.set_unknown_partitions(CountUnknownLags(image, status));
  status.set_unflushed(CountUnflushed(image, status));
  return status;
}

}  // namespace conclave::controller
