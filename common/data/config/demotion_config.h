#ifndef CONCLAVE_COMMON_DATA_CONFIG_DEMOTION_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_DEMOTION_CONFIG_H_

#include "common/base/types/time.h"

namespace conclave {

// The setting with which an operator demotes one broker.
inline constexpr char kBrokerDemoted[] = "broker.demoted";

// The settings for the automatic demotion of slow brokers (docs/decisions/0104-demotion.md).
struct DemotionConfig {
  // A slow broker needs at least this much longer than its peers. Zero: no broker counts as slow.
  Duration min_delay = Duration::Milliseconds(50);
  // A demotion ends when the broker has not been slow for this long. Each relapse doubles the time.
  Duration recovery_time = Duration::Seconds(60);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_DEMOTION_CONFIG_H_
