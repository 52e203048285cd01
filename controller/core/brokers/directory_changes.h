#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_

#include <vector>

#include "common/data/metadata/broker.h"
#include "common/data/metadata/image.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Returns the directories of `broker` whose state changes because of `reports`, with the new state.
// The last online directory never goes offline: if it fails, the broker exits.
std::vector<BrokerDirectory> ChangedDirectories(const MetadataImage& image, const Broker& broker,
                                                const ReplicaReports& reports);

// Adds a metadata record for each directory whose state has changed. Call this after the elections,
// because a replica in an offline directory must not lead.
void AddDirectoryRecords(const MetadataImage& image, const Broker& broker,
                         const ReplicaReports& reports, BatchBuilder& builder);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_
