#include "broker/server/shares/share_hosts.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/partition/replica/replica.h"
#include "broker/share/progress.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"

namespace conclave::broker {

absl::StatusOr<ShareHost*> ShareHosts::Open(const v1::ShareSessionOptions& options,
                                            const PartitionId& id) {
  ASSIGN_OR_RETURN(const Replica* const leader, context_.Leader(id));
  const std::pair key(options.group(), id);
  if (attachments_ >= kMaxAttachments || (hosts_.size() >= kMaxHosts && !hosts_.contains(key))) {
    return MakeError(
        v1::OVERLOADED,
        absl::StrCat("one thread of this broker serves at most ", kMaxHosts,
                     " partitions of share groups, and ", kMaxAttachments,
                     " partitions of their members. Use fewer partitions, or add brokers"));
  }
  ++attachments_;
  if (!std::exchange(has_timer_, true))
    context_.executor().PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  return &hosts_
              .try_emplace(key, context_, sender_, options.group(), *leader,
                           options.starts_at_earliest(), [this, key] { hosts_.erase(key); })
              .first->second;
}

void ShareHosts::OnMetadata() {
  for (auto& [key, host] : hosts_) host.OnMetadata();
}

void ShareHosts::EverySecond() {
  int64_t unfinished = 0;
  attachments_ = 0;
  for (const auto& [key, host] : hosts_) {
    unfinished += host.unfinished();
    attachments_ += host.member_count();
  }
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
