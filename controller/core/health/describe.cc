#include "controller/core/health/describe.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/offsets_topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "controller/core/base/broker_names.h"
#include "controller/core/base/unknown_topic.h"
#include "controller/core/health/health.h"

namespace conclave::controller {
namespace {

std::string NoteOf(const PartitionId& id, const Partition& partition,
                   const ReplicaReports& reports) {
  std::vector<std::string> notes;
  if (!partition.note.empty()) notes.push_back(partition.note);
  const std::vector<BrokerId> not_compared = partition.InAssignmentOrder(partition.not_compared);
  if (partition.note.empty() && !not_compared.empty()) {
    notes.push_back(absl::StrCat(
        "a leader was elected without comparing its log with the logs on ",
        BrokerNames(not_compared),
        ". If these have records that the leader lacks, their brokers set the records aside"));
  }
  for (const PartitionReplica& replica : partition.replicas) {
    for (const ReplicaReports::SetAside& records : reports.SetAsideOn(replica.broker)) {
      if (records.partition != id) continue;
      notes.push_back(absl::StrCat("possible loss of acknowledged records: broker ",
                                   replica.broker.value(), " has set aside ",
                                   DescribeSetAside(records), ", because the leader lacked them"));
    }
  }
  return absl::StrJoin(notes, "; ");
}

void FillPartition(const Topic& topic, PartitionIndex index, const Partition& partition,
                   const ReplicaReports& reports, v1::PartitionDescription& out) {
  const v1::PartitionRecord record = ToRecord({TopicId(), index}, partition);
  out.set_partition(record.partition());
  out.set_leader(record.leader());
  out.set_leader_epoch(record.leader_epoch());
  out.set_partition_epoch(record.partition_epoch());
  *out.mutable_replicas() = record.replicas();
  *out.mutable_isr() = record.isr();
  *out.mutable_elr() = record.elr();
  out.set_note(NoteOf({topic.id, index}, partition, reports));
  *out.mutable_stopped_uncleanly() = record.stopped_uncleanly();
  out.set_flush_policy(record.flush_policy());
  *out.mutable_adding() = record.adding();
  *out.mutable_removing() = record.removing();
  if (record.has_move()) *out.mutable_move() = record.move();
  out.set_is_placed_by_hand(record.is_placed_by_hand());
  out.set_problem(ProblemOf(topic, partition));
}

void FillTopic(const MetadataImage& image, const Topic& topic, const ReplicaReports& reports,
               v1::TopicDescription& out) {
  out.set_name(topic.name);
  out.set_topic_id(topic.id.ToBytes());
  if (const v1::LinkRecord* link = image.links().Find(image.links().CopyingLinkOf(topic.id)))
    out.set_source_cluster_id(link->source_cluster_id());
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    const PartitionIndex index(static_cast<int32_t>(i));
    v1::PartitionDescription& partition = *out.add_partitions();
    FillPartition(topic, index, topic.partitions[i], reports, partition);
    const v1::TierPointer& tier = image.bucket().PointerOf({topic.id, index});
    if (tier.log_start() < tier.end()) partition.set_uploaded_end_offset(tier.end());
  }
  const size_t replicas =
      topic.partitions.empty() ? 1 : topic.partitions.front().ReplicasForMinIsr();
  const ConfigMap configs = WithRequiredTopicConfigs(topic.name, topic.own_configs);
  for (const EffectiveSetting& setting : DescribeTopicConfig(
           configs, replicas, /*with_all_of_kafka=*/false, image.DefaultsOfTopic(topic.name))) {
    v1::ConfigEntry& entry = *out.add_configs();
    entry.set_key(setting.definition->key);
    entry.set_value(setting.value);
    entry.set_origin(setting.origin == SettingOrigin::kTopic ? v1::CONFIG_ORIGIN_TOPIC
                     : setting.has_cluster_default           ? v1::CONFIG_ORIGIN_CLUSTER
                                                             : v1::CONFIG_ORIGIN_DEFAULT);
    entry.set_default_value(setting.default_value);
    entry.set_has_cluster_default(setting.has_cluster_default);
    entry.set_documentation(setting.definition->documentation);
  }
}

v1::BrokerLifecycle LifecycleOf(const Broker& broker) {
  if (broker.fenced) return v1::BROKER_LIFECYCLE_FENCED;
  return broker.stopping ? v1::BROKER_LIFECYCLE_STOPPING : v1::BROKER_LIFECYCLE_ACTIVE;
}

}  // namespace

v1::DescribeTopicsResponse DescribeTopics(
    const MetadataImage& image, const v1::DescribeTopicsRequest& request,
    const ReplicaReports& reports, const std::function<bool(const std::string&)>& is_visible) {
  v1::DescribeTopicsResponse response;
  if (request.names().empty()) {
    std::map<std::string, const Topic*> by_name;
    for (const auto& [id, topic] : image.topics_including_deleted()) {
      if (!topic->deletion && is_visible(topic->name)) by_name.emplace(topic->name, &*topic);
    }
    for (const auto& [name, topic] : by_name)
      FillTopic(image, *topic, reports, *response.add_topics());
  }
  std::set<std::string> named;
  for (const std::string& name : request.names()) {
    v1::TopicDescription& out = *response.add_topics();
    // A description can be large, so that repetitions could exhaust the memory.
    if (!named.insert(name).second) {
      out.set_name(name);
      *out.mutable_error() = ErrorFromStatus(
          MakeError(v1::INVALID_REQUEST, "the request names topic ", name, " more than once"));
      continue;
    }
    if (const Topic* topic = image.FindTopic(name); topic != nullptr && is_visible(name)) {
      FillTopic(image, *topic, reports, out);
      continue;
    }
    out.set_name(name);
    *out.mutable_error() = ErrorFromStatus(UnknownTopic(name));
  }
  return response;
}

v1::DescribeClusterResponse DescribeCluster(const MetadataImage& image) {
  v1::DescribeClusterResponse response;
  response.set_cluster_id(image.cluster_id().ToBytes());
  for (const auto& [id, broker] : image.brokers()) {
    v1::BrokerDescription& out = *response.add_brokers();
    out.set_broker_id(id.value());
    out.set_endpoint(broker.endpoint);
    out.set_state(LifecycleOf(broker));
    out.set_broker_epoch(broker.epoch.value());
    out.set_leads(static_cast<int32_t>(image.PartitionsLedBy(id).size()));
    out.set_replicas(static_cast<int32_t>(image.PartitionsOn(id).size()));
    out.set_rack(broker.rack);
    out.set_is_demoted(broker.HasDemotedDirectory());
    out.set_is_decommissioned(image.balance().IsDecommissioned(id));
    *out.mutable_listeners() = ToRegistration(broker).listeners();
    for (const BrokerDirectory& directory : broker.directories)
      out.add_directory_ids(directory.id.ToBytes());
  }
  response.mutable_position()->set_index(image.position().index.value());
  response.mutable_position()->set_term(image.position().term.value());
  return response;
}

}  // namespace conclave::controller
