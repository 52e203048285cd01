#include "broker/server/unreachable_brokers.h"

namespace conclave::broker {

std::set<BrokerId> UnreachableBrokers::Check(const std::set<BrokerId>& active, MonotonicTime now) {
  std::erase_if(suspected_since_,
                [&active](const auto& suspect) { return !active.contains(suspect.first); });
  std::set<BrokerId> unreachable;
  for (const auto& [broker, since] : suspected_since_) {
    if (now - since >= kGrace) unreachable.insert(broker);
    if (!running_probes_.insert(broker).second) continue;
    probe_(broker, [this, id = broker](bool answered) {
      running_probes_.erase(id);
      if (answered) suspected_since_.erase(id);
    });
  }
  return unreachable;
}

}  // namespace conclave::broker
