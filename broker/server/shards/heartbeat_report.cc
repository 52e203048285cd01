#include "broker/server/shards/heartbeat_report.h"

#include "common/base/bytes/utf8.h"

namespace conclave::broker {

void AddToHeartbeat(const ReplicaReport& report, v1::BrokerHeartbeat& heartbeat) {
  if (report.needs_room) heartbeat.add_directories_needing_room(report.directory.ToBytes());
  for (const auto& [id, damage] : report.damaged) {
    v1::DamagedReplica* damaged = heartbeat.add_damaged();
    damaged->set_topic_id(id.topic.ToBytes());
    damaged->set_partition(id.index.value());
    // The description contains paths, which may be invalid UTF-8.
    damaged->set_what(ToValidUtf8(damage.what));
    damaged->set_open(damage.open);
    damaged->set_directory_id(report.directory.ToBytes());
  }
  for (const auto& [id, end] : report.ends) {
    v1::ReplicaEnd* replica_end = heartbeat.add_replica_ends();
    replica_end->set_topic_id(id.topic.ToBytes());
    replica_end->set_partition(id.index.value());
    replica_end->set_last_epoch(end.last_epoch.value());
    replica_end->set_log_end_offset(end.log_end.value());
    replica_end->set_directory_id(report.directory.ToBytes());
  }
  for (const ReplicaReport::SetAside& records : report.set_aside) {
    v1::SetAsideRecords* set_aside = heartbeat.add_set_aside();
    set_aside->set_topic_id(records.partition.topic.ToBytes());
    set_aside->set_partition(records.partition.index.value());
    set_aside->set_first_offset(records.first.value());
    set_aside->set_end_offset(records.end.value());
    set_aside->set_directory(ToValidUtf8(records.directory));
  }
}

}  // namespace conclave::broker
