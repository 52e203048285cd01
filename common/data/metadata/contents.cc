#include "common/data/metadata/contents.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "common/data/feature/level_gate.h"
#include "common/data/metadata/partition.h"

namespace conclave {
namespace {

v1::ConfigRecord MakeConfigRecord(v1::ConfigResource resource, const std::string& name,
                                  const std::string& key, const std::string& value) {
  v1::ConfigRecord record;
  record.set_resource(resource);
  record.set_resource_name(name);
  record.set_key(key);
  record.set_value(value);
  return record;
}

}  // namespace

bool MetadataContents::Continues(const HistoryMark& seen) const {
  if (seen.quorum.IsNone()) return true;
  // One leader has written all changes of a term, so their indexes can be compared.
  const auto includes = [&](const HistoryMark& end) {
    return end == seen || (end.quorum == seen.quorum && end.position.term == seen.position.term &&
                           end.term_started_unix_ms == seen.term_started_unix_ms &&
                           end.position.index > seen.position.index);
  };
  if (includes(history) || std::ranges::any_of(earlier_terms, includes)) return true;
  const bool is_forgotten = earlier_terms.size() >= kMaxEarlierTerms &&
                            seen.position.term < earlier_terms.front().position.term;
  if (!is_forgotten && seen.position.index > LogIndex()) return false;
  const auto is_later = [&](const HistoryMark& end) {
    return end.quorum == seen.quorum && end.position.index >= seen.position.index;
  };
  return is_later(history) || std::ranges::any_of(recovered_from, is_later);
}

void MetadataContents::RecordChange(const HistoryMark& before, int64_t unix_ms) {
  history.changed_unix_ms = unix_ms;
  if (history.position.term == before.position.term) return;
  history.term_started_unix_ms = unix_ms;
  if (!before.quorum.IsNone()) earlier_terms.push_back(before);
  if (earlier_terms.size() > kMaxEarlierTerms) earlier_terms.erase(earlier_terms.begin());
}

v1::MetadataImageProto MetadataContents::ToProto() const {
  v1::MetadataImageProto proto;
  if (!cluster_id.IsNone()) proto.set_cluster_id(cluster_id.ToBytes());
  for (const auto& [id, broker] : brokers) *proto.add_brokers() = ToState(broker);
  for (const auto& [id, topic] : *topics) {
    v1::TopicRecord* record = proto.add_topics();
    record->set_name(topic->deletion ? topic->deletion->name : topic->name);
    if (topic->deletion) record->set_deleted_unix_ms(topic->deletion->unix_ms);
    record->set_topic_id(id.ToBytes());
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      *proto.add_partitions() =
          ToRecord({id, PartitionIndex(static_cast<int32_t>(i))}, topic->partitions[i]);
    }
    for (const auto& [key, value] : topic->own_configs) {
      *proto.add_configs() = MakeConfigRecord(v1::CONFIG_RESOURCE_TOPIC, id.ToString(), key, value);
    }
  }
  for (const auto& [name, configs] : broker_configs) {
    for (const auto& [key, value] : configs) {
      *proto.add_configs() = MakeConfigRecord(v1::CONFIG_RESOURCE_BROKER, name, key, value);
    }
  }
  for (const auto& [name, configs] : *group_configs) {
    for (const auto& [key, value] : configs) {
      *proto.add_configs() = MakeConfigRecord(v1::CONFIG_RESOURCE_GROUP, name, key, value);
    }
  }
  for (const auto& [name, user] : security.users->users()) *proto.add_users() = user;
  for (v1::Acl& acl : security.acls->ToList()) *proto.add_acls() = std::move(acl);
  for (v1::Quota& quota : security.quotas->ToList()) *proto.add_quotas() = std::move(quota);
  for (v1::RevokedCertificate& certificate : security.revocations->ToList())
    *proto.add_revoked_certificates() = std::move(certificate);
  if (*balance != BalanceState()) *proto.mutable_balance() = balance->ToRecord();
  if (bucket.is_set()) *proto.mutable_bucket() = bucket.record();
  bucket.ForEachTier([&proto](const PartitionId& id, const v1::TierPointer& pointer) {
    *proto.add_tiers() = ToTierRecord(id, pointer);
  });
  bucket.ForEachRestoredTopic(
      [&proto](const v1::RestoredEndsRecord& ends) { *proto.add_restored_ends() = ends; });
  for (v1::MetadataRecord& record : links.ToRecords()) *proto.add_links() = std::move(record);
  proto.mutable_feature_level()->set_feature_level(feature_level);
  proto.mutable_feature_level()->set_required_level(required_level);
  proto.set_next_producer_id(next_producer_id.value());
  for (const TopicId& id : purged_topics->in_order()) proto.add_deleted_topic_ids(id.ToBytes());
  if (!history.quorum.IsNone()) proto.set_quorum_id(history.quorum.ToBytes());
  for (const HistoryMark& mark : recovered_from) *proto.add_recovered_from() = mark.ToProto();
  proto.set_changed_unix_ms(history.changed_unix_ms);
  proto.set_term_started_unix_ms(history.term_started_unix_ms);
  for (const HistoryMark& mark : earlier_terms) *proto.add_earlier_terms() = mark.ToProto();
  return proto;
}

v1::MetadataSnapshot MetadataContents::ToSnapshot() const {
  v1::MetadataSnapshot snapshot;
  *snapshot.mutable_image() = ToProto();
  *snapshot.mutable_position() = history.ToProto().position();
  const absl::Status fits = CheckLevel(snapshot, feature_level);
  CHECK(fits.ok()) << fits;
  return snapshot;
}

}  // namespace conclave
