#include "controller/balance/broker_watch.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "controller/core/placement/moves.h"

namespace conclave::controller {

namespace {

std::string ContinuesIn(Duration left) {
  return absl::StrCat("; the balancer continues in ", (left.milliseconds() + 999) / 1000, " s");
}

// So many brokers rarely fail for good together. Copying all their replicas would overload the
// rest.
std::string WhyTooManyAreDown(const MetadataImage& image) {
  struct Count {
    size_t all = 0;
    size_t down = 0;
  };
  Count cluster;
  std::map<std::string, Count> racks;
  for (const auto& [id, broker] : image.brokers()) {
    const bool is_given_up = image.PartitionsOn(id).empty() || image.balance().IsDecommissioned(id);
    if (broker.fenced && is_given_up) continue;
    for (Count* count : {&cluster, &racks[broker.rack]}) {
      ++count->all;
      count->down += broker.fenced ? 1 : 0;
    }
  }
  constexpr char kAdvice[] = ". Start them, or give them up with 'conclave broker decommission ID'";
  if (cluster.down > 1 && cluster.down * 3 >= cluster.all)
    return absl::StrCat(cluster.down, " of ", cluster.all, " brokers are down", kAdvice);
  for (const auto& [rack, count] : racks) {
    if (!rack.empty() && count.down > 1 && count.down == count.all)
      return absl::StrCat("all brokers of rack ", rack, " are down", kAdvice);
  }
  return "";
}

}  // namespace

BrokerWatch::BrokerWatch(const BalanceConfig& config, const MetadataImage& image, MonotonicTime now)
    : config_(config), level_(image.feature_level()), began_at_(now) {
  Observe(image, now);
}

void BrokerWatch::Observe(const MetadataImage& image, MonotonicTime now) {
  if (std::exchange(level_, image.feature_level()) != image.feature_level()) began_at_ = now;
  std::erase_if(brokers_,
                [&](const auto& each) { return image.FindBroker(each.first) == nullptr; });
  std::map<DirectoryId, MonotonicTime> offline;
  for (const auto& [id, broker] : image.brokers()) {
    const auto [entry, is_new] = brokers_.try_emplace(id);
    Seen& seen = entry->second;
    const bool has_changed = seen.epoch != broker.epoch || seen.is_eligible != broker.IsEligible();
    if (image.balance().IsDecommissioned(id)) {
      // Its replicas must leave anyway, so the balancer need not wait for its return.
      seen.last_change.reset();
    } else if (has_changed && !is_new && !image.PartitionsOn(id).empty()) {
      if (!seen.last_change || now >= *seen.last_change + config_.settle_time)
        seen.first_change = now;
      seen.last_change = now;
    }
    seen.epoch = broker.epoch;
    seen.is_eligible = broker.IsEligible();
    seen.down_since = broker.fenced ? std::optional(seen.down_since.value_or(now)) : std::nullopt;
    for (const BrokerDirectory& directory : broker.directories) {
      if (directory.offline)
        offline[directory.id] = offline_since_.try_emplace(directory.id, now).first->second;
    }
  }
  offline_since_ = std::move(offline);
}

std::string BrokerWatch::WhyUnsettled(MonotonicTime now) const {
  MonotonicTime until = began_at_ + config_.settle_time;
  std::string why = "the active controller has just started, or the cluster was just upgraded";
  for (const auto& [id, seen] : brokers_) {
    // A broker that crashes again and again must not prevent repairs for ever.
    if (!seen.last_change || *seen.last_change >= seen.first_change + config_.gone_time) continue;
    if (*seen.last_change + config_.settle_time < until) continue;
    until = *seen.last_change + config_.settle_time;
    why = absl::StrCat("broker ", id.value(),
                       " has just stopped or started, as in a rolling restart");
  }
  return now < until ? why + ContinuesIn(until - now) : "";
}

Absences BrokerWatch::Judge(const MetadataImage& image, MonotonicTime now) const {
  Absences absences;
  for (const auto& [id, seen] : brokers_) {
    if (seen.down_since && now >= *seen.down_since + config_.settle_time) absences.away.insert(id);
    if (seen.down_since && now >= *seen.down_since + config_.gone_time) absences.gone.insert(id);
  }
  for (const auto& [id, since] : offline_since_) {
    if (now >= since + config_.gone_time) absences.gone_directories.insert(id);
  }
  absences.pause = std::string(CheckBalanceLevel(image, "the balancer").message());
  if (absences.pause.empty()) absences.pause = WhyTooManyAreDown(image);
  if (absences.pause.empty()) absences.pause = WhyUnsettled(now);
  return absences;
}

}  // namespace conclave::controller
