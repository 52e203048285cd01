#ifndef CONCLAVE_COMMON_DATA_METADATA_BALANCE_STATE_H_
#define CONCLAVE_COMMON_DATA_METADATA_BALANCE_STATE_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

// A broker or a data directory whose replicas are all being moved away; see v1::Decommission.
struct Decommission {
  BrokerId broker;
  // The directory to decommission; the empty id if the whole broker is decommissioned.
  DirectoryId directory = {};
  int replicas = 0;
  uint64_t bytes = 0;

  friend bool operator==(const Decommission&, const Decommission&) = default;
};

// The operators' instructions to the replica balancer; see v1::BalanceRecord.
struct BalanceState {
  static constexpr uint64_t kDefaultBytesPerSecond = uint64_t{100} << 20;
  static constexpr size_t kMaxRemovedDirectories = 1000;

  bool is_paused = false;
  std::optional<uint64_t> bytes_per_second;
  std::vector<Decommission> decommissions;
  std::vector<DirectoryId> removed_directories;

  // The limit of the balancer's moves in bytes per second; 0 if there is none.
  uint64_t Limit() const { return bytes_per_second.value_or(kDefaultBytesPerSecond); }
  // Returns true if the whole broker is decommissioned, or the given directory of it.
  bool IsDecommissioned(BrokerId broker, DirectoryId directory = {}) const;

  v1::BalanceRecord ToRecord() const;
  // Returns CORRUPT_MESSAGE if an id is invalid.
  static absl::StatusOr<BalanceState> FromRecord(const v1::BalanceRecord& record);

  friend bool operator==(const BalanceState&, const BalanceState&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_BALANCE_STATE_H_
