#include "broker/link/source/source_metadata.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::link {

absl::StatusOr<SourceMetadata> SourceMetadata::From(const kafka::MetadataResponse& response) {
  constexpr size_t kMaxBrokers = 1000;
  SourceMetadata metadata;
  metadata.cluster_id = SourceText(response.cluster_id.value_or(""));
  if (metadata.cluster_id.empty() || response.brokers.empty() ||
      response.brokers.size() > kMaxBrokers)
    return InvalidAnswer("its metadata has no cluster id, no brokers, or more than 1000 brokers");
  for (const auto& broker : response.brokers) {
    const std::string host = SourceText(broker.host);
    metadata.brokers[broker.node_id] = absl::StrCat(
        host.find(':') == std::string::npos ? host : "[" + host + "]", ":", broker.port);
  }
  for (const auto& described : response.topics) {
    if (!CheckTopicName(described.name.value_or("")).ok())
      return InvalidAnswer("a topic has an invalid name");
    if (described.partitions.empty()) {
      // A broker that is cut off from its cluster answers LEADER_NOT_AVAILABLE, without partitions,
      // for topics that exist.
      if (described.error_code == kafka::ErrorCode::kLeaderNotAvailable)
        return SourceError(described.error_code, "describe all topics", "Describe");
      continue;
    }
    SourceTopic topic{described.topic_id, {}, described.partitions[0].replica_nodes.size()};
    topic.partitions.resize(described.partitions.size());
    for (const auto& partition : described.partitions) {
      const auto index = static_cast<size_t>(partition.partition_index);
      if (index >= topic.partitions.size())
        return InvalidAnswer("topic " + *described.name + " lacks a partition");
      topic.partitions[index] = {partition.leader_id, partition.leader_epoch};
    }
    metadata.topics[*described.name] = std::move(topic);
  }
  return metadata;
}

void SourceMetadata::Merge(const SourceMetadata& other) {
  brokers.insert(other.brokers.begin(), other.brokers.end());
  for (const auto& [name, theirs] : other.topics) {
    SourceTopic& ours = topics.try_emplace(name, theirs).first->second;
    if (ours.id != theirs.id) continue;
    ours.partitions.resize(std::max(ours.partitions.size(), theirs.partitions.size()));
    for (size_t i = 0; i < theirs.partitions.size(); ++i) {
      if (theirs.partitions[i].epoch > ours.partitions[i].epoch)
        ours.partitions[i] = theirs.partitions[i];
    }
  }
}

absl::StatusOr<const SourceTopic*> SourceMetadata::GetTopic(const std::string& name,
                                                            const std::string& id) const {
  const auto found = topics.find(name);
  if (found == topics.end()) {
    return MakeError(
        v1::UNKNOWN_TOPIC_OR_PARTITION,
        "the source has deleted the topic, or the link may not describe it any more. The copy "
        "stays. Keep it with 'conclave link promote LINK TOPIC --force', or delete it here");
  }
  if (id.empty() || found->second.id.IsNone() || found->second.id.ToBytes() == id)
    return &found->second;
  return MakeError(
      v1::UNKNOWN_TOPIC_ID,
      "the source has deleted the topic and created it anew. To copy the new topic, delete the old "
      "copy here. To keep the old copy, run 'conclave link promote LINK TOPIC --force'");
}

absl::StatusOr<SourceLeader> SourceMetadata::GetLeader(const std::string& topic,
                                                       const std::string& id,
                                                       int32_t partition) const {
  ASSIGN_OR_RETURN(const SourceTopic* const found, GetTopic(topic, id));
  const auto index = static_cast<size_t>(partition);
  if (index >= found->partitions.size() || !brokers.contains(found->partitions[index].broker))
    return MakeError(v1::LEADER_NOT_AVAILABLE, "the partition has no leader at the source");
  return SourceLeader{topic, found->id, partition, brokers.at(found->partitions[index].broker),
                      found->partitions[index].epoch};
}

bool SourceMetadata::HasAllLeaders(const std::string& topic) const {
  const auto is_led = [this](const auto& partition) { return brokers.contains(partition.broker); };
  return !topics.contains(topic) || std::ranges::all_of(topics.at(topic).partitions, is_led);
}

absl::Status SourceError(kafka::ErrorCode code, const char* what, const char* permission) {
  using enum kafka::ErrorCode;
  if (code == kNone) return absl::OkStatus();
  if (code == kTopicAuthorizationFailed || code == kGroupAuthorizationFailed ||
      code == kClusterAuthorizationFailed || code == kTransactionalIdAuthorizationFailed) {
    return MakeError(v1::INVALID_CONFIG, "the source does not allow the link to ", what,
                     ". Give the link's user the permission ", permission, " there");
  }
  return MakeError(v1::NOT_READY, "the link cannot ", what, ", because the source answers ",
                   kafka::ErrorName(code));
}

absl::Status InvalidAnswer(const std::string& defect) {
  return MakeError(v1::CORRUPT_MESSAGE, "the source has sent an invalid answer: " + defect);
}

std::string SourceText(std::string_view text) { return Printable(text.substr(0, 300)); }

}  // namespace conclave::link
