#ifndef CONCLAVE_BROKER_SERVER_SHARDS_HEARTBEAT_REPORT_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_HEARTBEAT_REPORT_H_

#include "broker/partition/disk/replica_report.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Adds the report of one shard to a heartbeat: its damaged replicas, its log end offsets, and its
// quarantined records.
void AddToHeartbeat(const ReplicaReport& report, v1::BrokerHeartbeat& heartbeat);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_HEARTBEAT_REPORT_H_
