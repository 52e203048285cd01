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

// What the balancer concludes from the brokers that are down.
struct Absences {
  // The brokers that have been down for BalanceConfig::settle_time, and for gone_time.
  std::set<BrokerId> away;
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
  // `image` must be the one that was observed last.
  Absences Judge(const MetadataImage& image, MonotonicTime now) const;

 private:
  struct Seen {
    BrokerEpoch epoch;
    bool is_eligible = false;
    std::optional<MonotonicTime> down_since;
    // The first and the last of a series of stops and starts without a quiet time between them.
    MonotonicTime first_change;
    std::optional<MonotonicTime> last_change;
  };

  std::string WhyUnsettled(MonotonicTime now) const;

  BalanceConfig config_;
  FeatureLevel level_;
  // When the controller became active, or when the feature level was raised.
  MonotonicTime began_at_;
  std::map<BrokerId, Seen> brokers_;
  std::map<DirectoryId, MonotonicTime> offline_since_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_BROKER_WATCH_H_
