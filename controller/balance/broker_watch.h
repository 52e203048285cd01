#ifndef CONCLAVE_CONTROLLER_BALANCE_BROKER_WATCH_H_
#define CONCLAVE_CONTROLLER_BALANCE_BROKER_WATCH_H_

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/types/time.h"
#include "common/data/config/balance_config.h"
#include "common/data/metadata/image.h"

namespace conclave::controller {

// The brokers and directories that are down, classified for the balancer by their downtime.
struct Absences {
  // The brokers that have been down for at least BalanceConfig::settle_time.
  std::set<BrokerId> away;
  // The brokers that have been down for at least BalanceConfig::gone_time.
  std::set<BrokerId> gone;
  // The directories that have been offline for gone_time.
  std::set<DirectoryId> gone_directories;
  // Why no move may start now, as a sentence for operators. Empty if moves may start.
  std::string pause;
};

// Remembers since when brokers are down, and when they last stopped or started. Only the active
// controller has this state, so the times begin again after an election. Not thread-safe.
class BrokerWatch {
 public:
  // Create the object when the controller becomes active.
  BrokerWatch(const BalanceConfig& config, const MetadataImage& image, MonotonicTime now);

  void SetConfig(const BalanceConfig& config) { config_ = config; }
  // Call this after each change of the metadata.
  void Observe(const MetadataImage& image, MonotonicTime now);
  // Classifies the brokers and directories that are down by their downtime, and decides whether the
  // balancer must pause. `image` must be the image from the last call of Observe().
  Absences Judge(const MetadataImage& image, MonotonicTime now) const;

 private:
  struct Seen {
    BrokerEpoch epoch;
    bool is_eligible = false;
    std::optional<MonotonicTime> down_since;
    // When the broker's latest series of stops and starts began. A series ends after
    // BalanceConfig::settle_time without a stop or start.
    MonotonicTime first_change;
    // When the broker last stopped or started.
    std::optional<MonotonicTime> last_change;
  };

  std::string WhyUnsettled(MonotonicTime now) const;

  BalanceConfig config_;
  FeatureLevel level_;
  // When the balancer began to watch the brokers: when this controller became active, or when the
  // feature level was last raised.
  MonotonicTime began_at_;
  std::map<BrokerId, Seen> brokers_;
  std::map<DirectoryId, MonotonicTime> offline_since_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_BROKER_WATCH_H_
