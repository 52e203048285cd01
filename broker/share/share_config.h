#ifndef CONCLAVE_BROKER_SHARE_SHARE_CONFIG_H_
#define CONCLAVE_BROKER_SHARE_SHARE_CONFIG_H_

#include <cstdint>

#include "common/base/types/time.h"

namespace conclave::share {

// The settings of a share group that apply to each of its partitions. The caller checks them: all
// numbers and `lock_duration` must be positive, and the delays must not be negative.
struct ShareConfig {
  Duration lock_duration = Duration::Seconds(30);
  // A record is archived when this number of its deliveries have failed. After the limit is
  // lowered, a record that is already beyond it gets one more delivery.
  int32_t delivery_limit = 5;
  // A released record waits this long after its first delivery. The delay doubles with each further
  // delivery, up to `max_retry_delay`.
  Duration retry_delay = {};
  // The longest delay before a redelivery. It also limits a delay that a member asks for.
  Duration max_retry_delay = Duration::Seconds(3600);
  // The maximum number of locked records. A fetch of whole batches may exceed it by one batch.
  int64_t max_locks = 2000;
  // The maximum number of records that have been delivered and are not finished. At this limit,
  // members get only redeliveries. The limit bounds the memory and the stored progress.
  int64_t max_unfinished = 20'000;
  // If true, each session gets at most an equal part of the locks and of the waiting records, even
  // if that splits a batch.
  bool has_fair_shares = false;
  // If true, a record is archived only after its dead letter is committed (KIP-1191).
  bool has_dead_letters = false;
  // If false, no lock lasts longer than `lock_duration`.
  bool allows_renewal = true;
  // True if the feature level allows storing the holders and the Failures of records.
  bool stores_locks = true;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_SHARE_CONFIG_H_
