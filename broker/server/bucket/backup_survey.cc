#include "broker/server/bucket/backup_survey.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "absl/status/status.h"
#include "broker/bucket/root_search.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::broker {
namespace {

constexpr size_t kParallelSearches = 64;
// A backup with more partitions is damaged. The limit bounds the memory of the survey.
constexpr size_t kMaxRestoredPartitions = 2'000'000;

struct SearchedPartition {
  PartitionId id;
  const v1::RestoredTopic* topic;
  v1::RestoredPartition* result;
};

// The first upload may have ended before it stored its root. An object of a later upload proves
// that a root has existed.
Future<absl::Status> CheckRootless(bucket::BucketClient& client, SearchedPartition partition) {
  CO_ASSIGN_OR_RETURN(const auto names, co_await bucket::ListNames(client, partition.id,
                                                                   bucket::ObjectKind::kRecords));
  partition.result->set_has_unlisted_records(!names.empty());
  if (std::ranges::all_of(names, [](const auto& name) { return name.generation == 1; }))
    co_return absl::OkStatus();
  co_return MakeError(v1::CORRUPT_MESSAGE, "the folder ", bucket::FolderOf(partition.id),
                      " has records, but the root that lists them is missing");
}

Future<absl::Status> SearchPartition(bucket::BucketClient& client, SearchedPartition partition,
                                     v1::ReportBucketRequest& request) {
  CO_ASSIGN_OR_RETURN(const auto found, co_await bucket::FindNewestRoot(client, partition.id));
  if (!found) co_return co_await CheckRootless(client, partition);
  v1::TierRecord& tier = *request.add_tiers() = ToTierRecord(partition.id, found->pointer);
  // A group may have stopped many elections ago. ChooseRestoreCut() shortens this list again.
  *tier.mutable_pointer()->mutable_recent_epochs() = found->root.epochs();
  partition.result->set_is_in_bucket(true);
  partition.result->set_log_start_offset(found->root.log_start());
  partition.result->set_log_end_offset(found->root.end());
  partition.result->set_cut_transactions(static_cast<int32_t>(std::ranges::count(
      found->root.cut_transactions(), false, &v1::TierCutTransaction::is_aborted)));
  co_return absl::OkStatus();
}

Future<absl::Status> SearchPartitions(bucket::BucketClient& client,
                                      std::deque<SearchedPartition>& queue,
                                      v1::ReportBucketRequest& request) {
  while (!queue.empty()) {
    const SearchedPartition partition = queue.front();
    queue.pop_front();
    const absl::Status searched = co_await SearchPartition(client, partition, request);
    if (searched.ok()) continue;
    queue.clear();
    co_return MakeError(
        ErrorCodeOf(searched), "cannot restore ", partition.topic->name(), "-",
        partition.id.index.value(), ": ", searched.message(),
        ". If an object is damaged for good, see \"Damaged objects\" in docs/bucket.md");
  }
  co_return absl::OkStatus();
}

}  // namespace

Future<absl::StatusOr<v1::SetBucketResponse>> SurveyBackup(bucket::BucketClient& client,
                                                           const MetadataImage& image,
                                                           v1::ReportBucketRequest& request) {
  v1::SetBucketResponse response;
  response.set_source_cluster_id(request.backup().cluster_id());
  response.set_backup_unix_ms(request.backup().written_unix_ms());
  for (const v1::User& user : request.backup().users()) {
    if (image.security().users->users().contains(user.name())) response.add_kept_users(user.name());
  }
  std::deque<SearchedPartition> queue;
  for (const v1::TopicBackup& backup : request.backup().topics()) {
    const auto id = TopicId::FromBytes(backup.topic().topic_id());
    if (!id || backup.partitions() < 1 ||
        queue.size() + static_cast<size_t>(backup.partitions()) > kMaxRestoredPartitions) {
      co_return MakeError(v1::CORRUPT_MESSAGE, "the backup of the metadata has an invalid topic");
    }
    v1::RestoredTopic& topic = *response.add_topics();
    topic.set_name(backup.topic().name());
    topic.set_is_deleted(backup.topic().has_deleted_unix_ms());
    topic.set_former_replication_factor(backup.replication_factor());
    topic.set_replication_factor(RestoredReplicationFactor(image, backup));
    for (int32_t i = 0; i < backup.partitions(); ++i)
      queue.push_back({{*id, PartitionIndex(i)}, &topic, topic.add_partitions()});
  }
  std::deque<Future<absl::Status>> searches;
  while (searches.size() < kParallelSearches)
    searches.push_back(SearchPartitions(client, queue, request));
  for (Future<absl::Status>& search : searches) CO_RETURN_IF_ERROR(co_await search);
  co_return response;
}

}  // namespace conclave::broker
