#include "common/data/metadata/balance_state.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave {

bool BalanceState::IsDecommissioned(BrokerId broker, DirectoryId directory) const {
  return std::ranges::any_of(decommissions, [&](const Decommission& each) {
    return each.broker == broker && (each.directory.IsNone() || each.directory == directory);
  });
}

v1::BalanceRecord BalanceState::ToRecord() const {
  v1::BalanceRecord record;
  record.set_is_paused(is_paused);
  if (bytes_per_second) record.set_bytes_per_second(*bytes_per_second);
  for (const Decommission& each : decommissions) {
    v1::Decommission& added = *record.add_decommissions();
    added.set_broker_id(each.broker.value());
    if (!each.directory.IsNone()) added.set_directory_id(each.directory.ToBytes());
    added.set_replicas(each.replicas);
    added.set_bytes(each.bytes);
  }
  for (const DirectoryId id : removed_directories) record.add_removed_directory_ids(id.ToBytes());
  return record;
}

absl::StatusOr<BalanceState> BalanceState::FromRecord(const v1::BalanceRecord& record) {
  const absl::Status invalid =
      MakeError(v1::CORRUPT_MESSAGE, "the state of the balancer has an invalid directory id");
  BalanceState state;
  state.is_paused = record.is_paused();
  if (record.has_bytes_per_second()) state.bytes_per_second = record.bytes_per_second();
  for (const v1::Decommission& each : record.decommissions()) {
    const auto directory = DirectoryId::FromBytes(each.directory_id());
    if (!directory && !each.directory_id().empty()) return invalid;
    state.decommissions.push_back({BrokerId(each.broker_id()), directory.value_or(DirectoryId()),
                                   each.replicas(), each.bytes()});
  }
  for (const std::string& bytes : record.removed_directory_ids()) {
    const auto directory = DirectoryId::FromBytes(bytes);
    if (!directory) return invalid;
    state.removed_directories.push_back(*directory);
  }
  return state;
}

}  // namespace conclave
