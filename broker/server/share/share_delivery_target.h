#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_DELIVERY_TARGET_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_DELIVERY_TARGET_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "broker/server/share/share_credit.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// The interface through which share partitions deliver records to a share session. The methods
// never call back into a partition synchronously.
class ShareDeliveryTarget {
 public:
  // How many records the member can receive from one partition now, and in which form.
  struct Demand {
    ShareCredit& credit;
    bool decode = false;
    bool is_exact = true;
    // If true, a suspect must be the only record of its response.
    bool is_poll = false;
  };

  // The records that a partition has locked for the member.
  struct Locked {
    v1::ShareDelivery delivery;
    Buffer batches;
    int64_t records = 0;
    size_t bytes = 0;
  };

  virtual ~ShareDeliveryTarget() = default;

  // Returns an error if the member lacks a permission that it needs for the partition.
  virtual absl::Status CheckAccess(const PartitionId& id) = 0;
  // Returns how much the member can take now. After nullopt, the partition does not ask again
  // before the next call of Wake().
  virtual std::optional<Demand> DemandFor(const PartitionId& id, int64_t waiting_records) = 0;
  // Called when the partition has records for the member, but must read or decode them first.
  virtual void OnReadPending(const PartitionId& id) = 0;
  // Passes locked records to the session. `round` identifies the check in which the replicas
  // confirm that this broker still leads. The session may send the records only after OnConfirmed()
  // with this round or a later one.
  virtual void OnLocked(const PartitionId& id, uint64_t round, Locked locked) = 0;
  virtual void OnConfirmed(const PartitionId& id, uint64_t round) = 0;
  // Called when the member is removed from a partition. The session must not use the partition any
  // more. `why` is OK if the member had asked to leave the partition.
  virtual void OnDetached(const PartitionId& id, const absl::Status& why) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_DELIVERY_TARGET_H_
