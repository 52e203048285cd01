#ifndef CONCLAVE_BROKER_TRANSACTION_TRANSACTION_CONFIG_H_
#define CONCLAVE_BROKER_TRANSACTION_TRANSACTION_CONFIG_H_

#include <cstddef>
#include <cstdint>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::transaction {

struct TransactionConfig {
  BrokerId self = kNoBroker;
  // The partition of __transaction_state. It is a part of each producer id.
  int32_t partition = 0;
  // The coordinator counts its producer ids from here. Each coordinator needs a new random number.
  // The leader epoch cannot replace it, because several coordinators may run in one epoch.
  uint64_t first_producer_number = 0;
  Duration max_timeout = Duration::Seconds(15 * 60);
  // An id without an unfinished transaction is removed this long after its last change.
  Duration id_expiration = Duration::Seconds(7 * 24 * 3600);
  // The epoch of a new producer id. Tests begin near the last epoch.
  ProducerEpoch first_epoch;
  // How long a request waits for the markers of the previous transaction.
  Duration max_marker_wait = Duration::Seconds(3);
  Duration request_timeout = Duration::Seconds(10);
  size_t max_waiting_requests = 10'000;
  // The limits for one transaction. They keep its record small.
  size_t max_partitions = 20'000;
  size_t max_groups = 100;
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_TRANSACTION_CONFIG_H_
