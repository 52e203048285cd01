#ifndef CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_

#include "common/base/types/time.h"

namespace conclave {

// The controller's settings for the balancer (docs/balancing.md).
struct BalanceConfig {
  // How often the balancer plans replica moves while no move is running. Zero: the balancer moves
  // nothing.
  Duration interval = Duration::Seconds(10);
  // After a broker has stopped or started, the balancer waits this long before it plans moves.
  Duration settle_time = Duration::Seconds(30);
  // When a broker or directory has been down for this long, its replicas are re-created elsewhere.
  Duration gone_time = Duration::Seconds(30 * 60);
  // The balancer fills no disk above this percentage, and moves replicas away from disks that
  // exceed it.
  int max_disk_percent = 80;
  // A move that is not needed for safety must leave the target disk this many percentage points
  // below max_disk_percent.
  static constexpr int kFillMarginPercent = 5;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_BALANCE_CONFIG_H_
