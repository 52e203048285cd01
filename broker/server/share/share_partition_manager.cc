#include "broker/server/share/share_partition_manager.h"

#include <cstddef>
#include <optional>

#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/share/unfinished_limits.h"
#include "broker/share/progress.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

absl::StatusOr<SharePartitionDriver*> SharePartitionManager::Open(
    const v1::ShareSessionOptions& options, const PartitionId& id, SessionAccount& account) {
  ASSIGN_OR_RETURN(const Replica* const leader, context_.Leader(id));
  const std::pair key(options.group(), id);
  if (const auto found = drivers_.find(key); found != drivers_.end()) return &found->second;
  auto leadership = Leadership::Begin(context_.leaderships, id, {.outlives_epoch = true});
  if (leadership == nullptr)
    return MakeError(v1::NOT_LEADER_OR_FOLLOWER,
                     leader->name() + " is going offline on this broker");
  constexpr size_t kDriverBytes = 16 << 10;
  ASSIGN_OR_RETURN(const auto memory, account.Reserve(kDriverBytes));
  if (!std::exchange(has_timer_, true))
    context_.executor().PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  users_[key] = account.client();
  return &drivers_
              .try_emplace(key, context_, sender_, options.group(), std::move(leadership),
                           options.starts_at_earliest(),
                           [this, key, memory] {
                             users_.erase(key);
                             drivers_.erase(key);
                           })
              .first->second;
}

void SharePartitionManager::OnMetadata() {
  for (auto& [key, driver] : drivers_) driver.OnMetadata();
}

void SharePartitionManager::EverySecond() {
  std::map<std::string, UnfinishedOfUser> by_user;
  for (const auto& [key, driver] : drivers_) {
    UnfinishedOfUser& sum = by_user[users_.at(key)];
    sum.records += driver.unfinished();
    ++sum.partitions;
  }
  const std::map<std::string, int64_t> limits = LimitUnfinished(by_user, kMaxUnfinished);
  for (auto& [key, driver] : drivers_) driver.EverySecond(limits.at(users_.at(key)));
  has_timer_ = !drivers_.empty();
  if (has_timer_) context_.executor().PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
}

v1::InspectSharePartitionsResponse SharePartitionManager::Inspect(
    const v1::InspectSharePartitionsRequest& request) const {
  v1::InspectSharePartitionsResponse response;
  for (const auto& asked : request.partitions()) {
    v1::SharePartitionDescription& result = *response.add_partitions();
    result.set_topic(asked.topic());
    result.set_topic_id(asked.topic_id());
    result.set_partition(asked.partition());
    const auto leader = context_.fetch.find_leader(
        {asked.topic(), asked.topic_id(), asked.partition()}, std::nullopt);
    if (!leader.ok()) {
      *result.mutable_error() = ErrorFromStatus(leader.status());
    } else if (const auto driver = drivers_.find({asked.group(), (*leader)->id()});
               driver != drivers_.end()) {
      driver->second.Inspect(share::ClaimId(asked.claim()), request.max_locks(), result);
    }
  }
  return response;
}

}  // namespace conclave::broker
