#include "controller/core/base/partition_note.h"

#include "absl/strings/str_cat.h"

namespace conclave::controller {

namespace {

constexpr char kRecoveryMarker[] = "no leader: the controller quorum was recovered";

std::string DamageMarker(BrokerId broker) {
  return absl::StrCat("the replica on broker ", broker.value(), " is damaged: ");
}

}  // namespace

std::string RecoveryNote() {
  return absl::StrCat(kRecoveryMarker,
                      ", and the partition waits until the brokers of all its replicas are active. "
                      "If one will not return, use 'conclave topic elect-leader --unclean', with "
                      "possible loss of acknowledged records");
}

bool HasRecoveryNote(const Partition& partition) {
  return partition.note.starts_with(kRecoveryMarker);
}

std::string DamageNote(BrokerId broker, const std::string& what) {
  return DamageMarker(broker) + what;
}

bool HasDamageNote(const Partition& partition, BrokerId broker) {
  return partition.note.starts_with(DamageMarker(broker));
}

}  // namespace conclave::controller
