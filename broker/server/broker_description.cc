#include "broker/server/broker_description.h"

#include <string>

#include "broker/partition/replica/replica.h"
#include "common/bytes/utf8.h"
#include "common/error/error.h"

namespace conclave::broker {

v1::DescribeBrokerResponse DescribeBroker(const ReplicaSet& replicas, bool with_logs,
                                          MonotonicTime now) {
  v1::DescribeBrokerResponse response;
  response.set_broker_id(replicas.self().value());
  response.set_disk_free_bytes(replicas.space().free_bytes());
  response.set_disk_problem(std::string(replicas.space().Check().message()));
  response.set_write_problem(ToValidUtf8(std::string(replicas.write_failures().Check().message())));
  for (const auto& [leader, why] : replicas.UnreachableLeaders()) {
    v1::UnreachableLeader& unreachable = *response.add_unreachable_leaders();
    unreachable.set_broker_id(leader.value());
    unreachable.set_error(std::string(why.message()));
  }
  for (const auto& [id, failure] : replicas.compactor().failures()) {
    const Replica* replica = replicas.Find(id);
    if (replica == nullptr) continue;
    v1::CompactionFailure& described = *response.add_compaction_failures();
    described.set_topic(replica->identity().topic);
    described.set_partition(id.index.value());
    described.set_error(std::string(failure.error.message()));
    described.set_failing_for_ms((now - failure.since).milliseconds());
  }
  if (!with_logs) return response;
  replicas.partitions().ForEachReplica([&](const Replica& replica) {
    v1::LogDescription& log = *response.add_logs();
    log.set_topic_id(replica.id().topic.ToBytes());
    log.set_partition(replica.id().index.value());
    log.set_size_bytes(replica.log().size_bytes());
    log.set_log_start_offset(replica.log().log_start().value());
    log.set_high_watermark(replica.high_watermark().value());
    log.set_log_end_offset(replica.log().log_end().value());
    log.set_leader(replica.leader() != nullptr && replicas.lease().Holds(replica));
  });
  return response;
}

void AddConfiguration(const BrokerConfig& config, bool with_settings,
                      v1::DescribeBrokerResponse& response) {
  for (const Endpoint& controller : config.controllers)
    response.add_controllers(ToString(controller));
  response.set_data_dir(ToValidUtf8(config.data_dir));
  if (!with_settings || !config.settings) return;
  for (const SettingDefinition& definition : config.settings->schema().definitions()) {
    v1::BrokerSetting& setting = *response.add_settings();
    setting.set_key(definition.key);
    setting.set_is_given(config.settings->IsGiven(definition.key));
    if (const auto text = config.settings->Text(definition.key))
      setting.set_value(ToValidUtf8(*text));
  }
}

}  // namespace conclave::broker
