#include "common/data/bucket/metadata_backup.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/security_metadata.h"
#include "common/data/metadata/topic.h"
#include "common/data/metadata/topic_name.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {
namespace {

void AddConfigs(v1::ConfigResource resource, const std::string& name, const ConfigMap& configs,
                google::protobuf::RepeatedPtrField<v1::ConfigRecord>& records) {
  for (const auto& [key, value] : configs) {
    v1::ConfigRecord& record = *records.Add();
    record.set_resource(resource);
    record.set_resource_name(name);
    record.set_key(key);
    record.set_value(value);
  }
}

v1::TopicBackup BackupOfTopic(const Topic& topic) {
  v1::TopicBackup backup;
  backup.mutable_topic()->set_topic_id(topic.id.ToBytes());
  backup.mutable_topic()->set_name(topic.deletion ? topic.deletion->name : topic.name);
  if (topic.deletion) backup.mutable_topic()->set_deleted_unix_ms(topic.deletion->unix_ms);
  backup.set_partitions(static_cast<int32_t>(topic.partitions.size()));
  for (const Partition& partition : topic.partitions) {
    const auto replicas = static_cast<int32_t>(partition.Target().size());
    backup.set_replication_factor(std::max(backup.replication_factor(), replicas));
    backup.set_leader_epoch(std::max(backup.leader_epoch(), partition.leader_epoch.value()));
  }
  AddConfigs(v1::CONFIG_RESOURCE_TOPIC, topic.id.ToString(), topic.own_configs,
             *backup.mutable_configs());
  return backup;
}

}  // namespace

v1::MetadataBackup BackupOf(const MetadataImage& image) {
  v1::MetadataBackup backup;
  backup.set_cluster_id(image.cluster_id().ToBytes());
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    v1::TopicBackup& added = *backup.add_topics() = BackupOfTopic(*topic);
    added.set_lacks_uploads(image.feature_level() >= kCutLevel &&
                            TierModeOf(image, *topic) == TierMode::kNone);
  }
  AddConfigs(v1::CONFIG_RESOURCE_BROKER, "", image.ClusterConfigs(), *backup.mutable_configs());
  for (const auto& [group, configs] : image.group_configs()) {
    AddConfigs(v1::CONFIG_RESOURCE_GROUP, group, configs, *backup.mutable_configs());
  }
  const SecurityMetadata& security = image.security();
  for (const auto& [name, user] : security.users->users()) *backup.add_users() = user;
  for (v1::Acl& acl : security.acls->ToList()) *backup.add_acls() = std::move(acl);
  for (v1::Quota& quota : security.quotas->ToList()) *backup.add_quotas() = std::move(quota);
  for (v1::RevokedCertificate& certificate : security.revocations->ToList())
    *backup.add_revoked_certificates() = std::move(certificate);
  backup.set_next_producer_id(image.next_producer_id().value());
  *backup.mutable_topics_to_purge() = image.bucket().record().topics_to_purge();
  return backup;
}

int32_t RestoredReplicationFactor(const MetadataImage& image, const v1::TopicBackup& topic) {
  const auto brokers = std::ranges::count_if(
      image.brokers(), [](const auto& entry) { return entry.second.IsEligible(); });
  return std::min(topic.replication_factor(), static_cast<int32_t>(brokers));
}

absl::Status CheckMaySetBucket(const MetadataImage& image, const std::string& url, bool is_restore,
                               bool allow_deletion) {
  if (image.feature_level() < kTierLevel) {
    return MakeError(v1::UNSUPPORTED_VERSION, "a bucket needs feature level ", kTierLevel,
                     ", but the cluster has level ", image.feature_level(),
                     ". Upgrade all nodes, and run 'conclave cluster upgrade'");
  }
  const v1::BucketRecord& present = image.bucket().record();
  if (is_restore && present.is_restoring() && present.url() == url) return absl::OkStatus();
  if (image.bucket().is_set()) {
    return MakeError(v1::POLICY_VIOLATION, "the cluster has the bucket ", present.url(),
                     " already. If that bucket has a new address, run 'conclave bucket move URL'");
  }
  if (!is_restore) return absl::OkStatus();
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (IsInternalTopicName(topic->name)) continue;
    if (!topic->deletion && IsProtectedFromDeletion(topic->configs)) {
      return MakeError(
          v1::POLICY_VIOLATION, "a restore or a rehearsal purges all topics, but topic ",
          topic->name,
          " is protected against deletion. Use a new cluster, or first run 'conclave topic alter ",
          topic->name, " --set ", kDeletionProtection, "=false'");
    }
    if (allow_deletion) continue;
    return MakeError(v1::POLICY_VIOLATION,
                     "a restore needs a cluster without topics, but this one has the topic ",
                     topic->name,
                     ". If this is the new cluster, add --allow-deletion; the restore then purges "
                     "all its topics");
  }
  return absl::OkStatus();
}

}  // namespace conclave
