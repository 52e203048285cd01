#include "broker/server/shares/share_hosts.h"

#include <optional>

#include "broker/partition/replica/replica.h"
#include "broker/share/progress.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"

namespace conclave::broker {

absl::StatusOr<ShareHost*> ShareHosts::Open(const v1::ShareSessionOptions& options,
                                            const PartitionId& id, SessionAccount& account) {
  ASSIGN_OR_RETURN(const Replica* const leader, context_.Leader(id));
  const std::pair key(options.group(), id);
  if (const auto found = hosts_.find(key); found != hosts_.end()) return &found->second;
  constexpr size_t kHostBytes = 16 << 10;
  ASSIGN_OR_RETURN(const auto memory, account.Reserve(kHostBytes));
  if (!std::exchange(has_timer_, true))
    context_.executor().PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  return &hosts_
              .try_emplace(key, context_, sender_, options.group(), *leader,
                           options.starts_at_earliest(), [this, key, memory] { hosts_.erase(key); })
              .first->second;
}

void ShareHosts::OnMetadata() {
  for (auto& [key, host] : hosts_) host.OnMetadata();
}

void ShareHosts::EverySecond() {
  int64_t unfinished = 0;
  for (const auto& [key, host] : hosts_) unfinished += host.unfinished();
  for (auto& [key, host] : hosts_)
    host.EverySecond(unfinished > kMaxUnfinished ? kMaxUnfinished / std::ssize(hosts_) : INT64_MAX);
  has_timer_ = !hosts_.empty();
  if (has_timer_) context_.executor().PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
}

v1::InspectSharePartitionsResponse ShareHosts::Inspect(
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
    } else if (const auto host = hosts_.find({asked.group(), (*leader)->id()});
               host != hosts_.end()) {
      host->second.Inspect(share::ClaimId(asked.claim()), result);
    }
  }
  return response;
}

}  // namespace conclave::broker
