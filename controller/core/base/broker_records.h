#ifndef CONCLAVE_CONTROLLER_CORE_BASE_BROKER_RECORDS_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_BROKER_RECORDS_H_

#include <cstdint>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/metadata_records.pb.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {

// Returns the broker if `epoch` is its current broker epoch. Otherwise returns
// BROKER_ID_NOT_REGISTERED or STALE_BROKER_EPOCH. The pointer is valid until the image changes.
absl::StatusOr<const Broker*> FindIncarnation(const MetadataImage& image, BrokerId id,
                                              BrokerEpoch epoch);

// Returns a data directory of a broker. Fails with BROKER_ID_NOT_REGISTERED for an unknown broker,
// and with INVALID_REQUEST for an unknown path. The pointer is valid until the image changes.
absl::StatusOr<const BrokerDirectory*> FindDirectory(const MetadataImage& image, BrokerId id,
                                                     std::string_view path);

// Returns BROKER_ID_NOT_REGISTERED with a message for an operator.
absl::Status UnknownBroker(BrokerId id);

// Checks a cluster id from a request. Returns INCONSISTENT_CLUSTER_ID if it differs from the
// image's, and NOT_READY if the image has no cluster id yet.
absl::Status CheckClusterId(const MetadataImage& image, std::string_view bytes);
// Checks a cluster id from a request against `ours`, the id that this controller was formatted
// with.
absl::Status CheckClusterId(ClusterId ours, std::string_view bytes);

// Returns the record that fences or unfences a broker.
v1::MetadataRecord FencedRecord(const Broker& broker, bool fenced);
// Returns the record that marks a broker as stopping.
v1::MetadataRecord StoppingRecord(const Broker& broker);
v1::MetadataRecord DirectoryRecord(const Broker& broker, const BrokerDirectory& changed);
// Adds the record that stores a broker's expiry times, unless the metadata has them already, or its
// feature level is too low.
void AddExpiryTimes(const MetadataImage& image, const Broker& broker,
                    const ExpiryTimeList& reported, BatchBuilder& builder);
// Adds the records that remove a broker. A later broker with its id does not inherit its settings.
void AddUnregistration(const MetadataImage& image, const Broker& broker, BatchBuilder& builder);
v1::MetadataRecord RecordOf(const BalanceState& balance);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_BROKER_RECORDS_H_
