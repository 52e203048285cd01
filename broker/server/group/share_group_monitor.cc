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

void AddStoredStatuses(const std::string& name, const group::ShareGroup& group,
                       const MetadataImage& metadata, std::vector<ShareStatus>& statuses) {
  for (const TopicId topic_id : group::StartedTopics(group)) {
    const Topic* topic = metadata.FindTopicById(topic_id);
    for (int32_t i = 0; topic != nullptr && i < std::ssize(topic->partitions); ++i) {
      const PartitionId id{topic_id, PartitionIndex(i)};
      const share::Progress* stored = group::ProgressOrStart(group, id);
      if (stored == nullptr) continue;
      v1::SharePartitionDescription partition;
      partition.set_topic(topic->name);
      partition.set_topic_id(id.topic.ToBytes());
      partition.set_partition(id.index.value());
      partition.set_start_offset(stored->start_offset().value());
      statuses.push_back({name, std::move(partition), stored->totals.deleted,
                          stored->totals.discarded, /*has_members=*/!group.members.empty()});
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
  for (const bool is_empty : {false, true}) {
    for (const group::GroupImage* image : images_()) {
      for (const auto& [name, group] : image->groups()) {
        if (group.share && group.share->members.empty() == is_empty)
          AddStoredStatuses(name, *group.share, peers_.image(), statuses);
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
