#include "broker/server/group/share_group_monitor.h"

#include <algorithm>
#include <cstdint>

#include "broker/group/share/share_descriptions.h"
#include "broker/group/share/share_group.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {
namespace {

constexpr Duration kShareHealthInterval = Duration::Seconds(10);
constexpr size_t kMaxAgesOfResponse = 1000;
constexpr int kMaxLocksOfResponse = 1000;
// Partitions that were added to a topic have no stored progress until a worker reads them. No
// memory limit counts them, so a survey includes only this many.
constexpr size_t kMaxUnreadPartitions = 20'000;

ShareStatus StatusOf(const std::string& name, const group::ShareGroup& group, const Topic& topic,
                     PartitionIndex index, const share::Progress& progress) {
  v1::SharePartitionDescription partition;
  partition.set_topic(topic.name);
  partition.set_topic_id(topic.id.ToBytes());
  partition.set_partition(index.value());
  partition.set_start_offset(progress.start_offset().value());
  return {name, std::move(partition), progress.totals.deleted, progress.totals.discarded,
          /*has_members=*/!group.members.empty()};
}

// Adds a status for each partition of the group's topics. Partitions without stored progress are
// added only while `lookups_left` is above 0, and each one lowers it by one.
void AddStatuses(const std::string& name, const group::ShareGroup& group,
                 const MetadataImage& metadata, size_t& lookups_left,
                 std::vector<ShareStatus>& statuses) {
  for (const TopicId topic_id : group::StartedTopics(group)) {
    const Topic* topic = metadata.FindTopicById(topic_id);
    for (int32_t i = 0; topic != nullptr && i < std::ssize(topic->partitions); ++i) {
      PartitionId id{topic_id, PartitionIndex(i)};
      if (lookups_left == 0) {
        const auto stored = group.partitions.lower_bound(id);
        if (stored == group.partitions.end() || stored->first.topic != topic_id) break;
        id = stored->first;
        i = id.index.value();
      } else if (!group.partitions.contains(id)) {
        --lookups_left;
      }
      if (const share::Progress* progress = group::ProgressOrStart(group, id)) {
        statuses.push_back(StatusOf(name, group, *topic, id.index, *progress));
        statuses.back().is_copy = metadata.links().CopyingLinkOf(topic_id) != 0;
      }
    }
  }
}

}  // namespace

void ShareGroupMonitor::Complete(const std::string& group,
                                 const v1::DescribeShareOffsetsResponse& stored,
                                 std::function<void(v1::DescribeShareOffsetsResponse)> done) const {
  std::vector<ShareStatus> statuses;
  for (const auto& partition : stored.partitions())
    statuses.push_back(
        {group, partition, partition.totals().deleted(), partition.totals().discarded()});
  for (ShareStatus& status : statuses)
    status.max_locks = std::max(1, kMaxLocksOfResponse / stored.partitions_size());
  SurveyShares(peers_, find_, std::move(statuses), kMaxAgesOfResponse,
               [done = std::move(done)](std::vector<ShareStatus> completed) {
                 v1::DescribeShareOffsetsResponse response;
                 for (ShareStatus& status : completed)
                   *response.add_partitions() = std::move(status.partition);
                 done(std::move(response));
               });
}

void ShareGroupMonitor::SurveyAll(size_t max_ages, ShareSurveyDone done) const {
  std::vector<ShareStatus> statuses;
  size_t lookups_left = kMaxUnreadPartitions;
  for (const bool is_empty : {false, true}) {
    for (const group::GroupImage* image : images_()) {
      for (const auto& [name, group] : image->groups()) {
        if (group.share && group.share->members.empty() == is_empty)
          AddStatuses(name, *group.share, peers_.image(), lookups_left, statuses);
      }
    }
  }
  SurveyShares(peers_, find_, std::move(statuses), max_ages, std::move(done));
}

void ShareGroupMonitor::Start() {
  if (!std::exchange(is_started_, true)) ScheduleHealthCheck();
}

void ShareGroupMonitor::BeforeStore(const v1::StoreShareProgressRequest& request) {
  for (const auto& update : request.updates()) {
    const v1::ShareTotals& totals = update.progress().totals();
    if (totals.deleted() == 0 && totals.discarded() == 0) continue;
    const PartitionId id = PartitionIdIn(update);
    if (const share::Progress* stored = find_(request.group(), id))
      health_.Watch(request.group(), id, stored->totals);
  }
}

void ShareGroupMonitor::ScheduleHealthCheck() {
  peers_.executor().PostAfter(kShareHealthInterval, [this] {
    SurveyAll(/*max_ages=*/0, [this](const std::vector<ShareStatus>& statuses) {
      health_.Update(statuses, peers_.executor().clock().Now());
      ScheduleHealthCheck();
    });
  });
}

}  // namespace conclave::broker
