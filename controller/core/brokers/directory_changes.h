#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_

#include <vector>

#include "common/data/metadata/broker.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Returns the new state of each directory of `broker` that its reports change. The last directory
// never goes offline, because the broker ends instead.
std::vector<BrokerDirectory> ChangedDirectories(const Broker& broker,
                                                const ReplicaReports& reports);

// Adds the records for these changes. Call this after the elections, because a replica in an
// offline directory must not lead.
void AddDirectoryRecords(const Broker& broker, const ReplicaReports& reports,
                         BatchBuilder& builder);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_DIRECTORY_CHANGES_H_
