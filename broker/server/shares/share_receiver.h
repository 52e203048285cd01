#ifndef CONCLAVE_BROKER_SERVER_SHARES_SHARE_RECEIVER_H_
#define CONCLAVE_BROKER_SERVER_SHARES_SHARE_RECEIVER_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "broker/server/shares/share_credit.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// A share session, as its partitions see it. The methods call no partition back at once.
class ShareReceiver {
 public:
  // What the member can take from one partition now.
  struct Demand {
    ShareCredit& credit;
    bool decode = false;
    bool is_exact = true;
  };

  // Records that are locked for the member.
  struct Locked {
    v1::ShareDelivery delivery;
    Buffer batches;
    int64_t records = 0;
    size_t bytes = 0;
  };

  virtual ~ShareReceiver() = default;

  // Returns an error if the member lacks a permission that it needs for the partition.
  virtual absl::Status CheckAccess(const PartitionId& id) = 0;
  // After nullopt, the partition does not ask again before the next call of Wake().
  virtual std::optional<Demand> DemandFor(const PartitionId& id, int64_t waiting_records) = 0;
  // The partition has records for the member, but must read or decode them first.
  virtual void OnReadPending(const PartitionId& id) = 0;
  // The session may send the records only after OnConfirmed() with this `round` or a later one.
  virtual void OnLocked(const PartitionId& id, uint64_t round, Locked locked) = 0;
  virtual void OnConfirmed(const PartitionId& id, uint64_t round) = 0;
  // The session must not use the partition any more. `why` is OK if the member had asked for that.
  virtual void OnDetached(const PartitionId& id, const absl::Status& why) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_SHARE_RECEIVER_H_
