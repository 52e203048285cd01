#ifndef CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_

#include "common/base/types/time.h"

namespace conclave {

// The controller's settings for the balancer (docs/balancing.md).
struct BalanceConfig {
  // The time between two plans while no move is running. Zero: the balancer moves nothing.
  Duration interval = Duration::Seconds(10);
  // The balancer waits this long after a broker has stopped or started.
  Duration settle_time = Duration::Seconds(30);
  // The replicas of a broker or directory that has been gone for this long are made again.
  Duration gone_time = Duration::Seconds(30 * 60);
  // The balancer fills no disk above this, and moves replicas away from fuller ones.
  int max_disk_percent = 80;
  // A move that is not needed for safety stays this far below max_disk_percent.
  static constexpr int kFillMarginPercent = 5;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_
