#include "controller/core/brokers/metadata_lag.h"

namespace conclave::controller {

bool MetadataLag::Observe(BrokerId broker, LogIndex at, LogIndex committed, MonotonicTime now) {
  Progress& progress = brokers_[broker];
  progress.at = at;
  progress.reported_at = now;
  progress.has_missed_mark = progress.mark && at < progress.mark->index;
  if (progress.has_missed_mark) return now - progress.mark->since >= limit_;
  progress.mark = at < committed ? std::optional(Mark{committed, now}) : std::nullopt;
  return false;
}

void MetadataLag::AddBrokers(MonotonicTime now, v1::DescribeQuorumResponse& quorum) const {
  for (const auto& [id, progress] : brokers_) {
    v1::QuorumMember& broker = *quorum.add_brokers();
    broker.set_node_id(id.value());
    broker.set_last_index(progress.at.value());
    broker.set_last_contact_ms((now - progress.reported_at).milliseconds());
    broker.set_state(progress.has_missed_mark ? v1::QUORUM_MEMBER_STATE_CATCHING_UP
                                              : v1::QUORUM_MEMBER_STATE_IN_SYNC);
  }
}

}  // namespace conclave::controller
