#include "common/data/metadata/replay.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic_name.h"

namespace conclave {
namespace {

absl::Status InvalidRecord(std::string why) {
  return MakeError(v1::CORRUPT_MESSAGE, std::move(why));
}

absl::Status UnknownTopic(const std::string& topic_id_bytes) {
  const auto id = TopicId::FromBytes(topic_id_bytes);
  return InvalidRecord(
      id ? absl::StrCat("topic ", id->ToString(), " does not exist")
         : absl::StrCat("a topic id has ", topic_id_bytes.size(), " bytes instead of 16"));
}

// Sets or removes a setting. Returns the old value, which RollBack() needs.
std::optional<std::string> SetConfig(ConfigMap& configs, const std::string& key,
                                     std::optional<std::string> value) {
  std::optional<std::string> before;
  const auto found = configs.find(key);
  if (found != configs.end()) before = std::move(found->second);
  if (value) {
    configs.insert_or_assign(key, *std::move(value));
  } else if (found != configs.end()) {
    configs.erase(found);
  }
  return before;
}

// Calls SetConfig() for one of several resources, and removes a resource without settings.
std::optional<std::string> SetConfigOf(std::map<std::string, ConfigMap>& all,
                                       const std::string& name, const std::string& key,
                                       std::optional<std::string> value) {
  auto before = SetConfig(all[name], key, std::move(value));
  if (all[name].empty()) all.erase(name);
  return before;
}

std::optional<std::string> ValueOf(const v1::ConfigRecord& record) {
  return record.has_value() ? std::optional<std::string>(record.value()) : std::nullopt;
}

std::string NameIn(const v1::TopicRecord& record) {
  return record.has_deleted_unix_ms() ? NameWhileDeleted(record.name()) : record.name();
}

std::optional<TopicDeletion> DeletionIn(const v1::TopicRecord& record) {
  if (!record.has_deleted_unix_ms()) return std::nullopt;
  return TopicDeletion{record.name(), record.deleted_unix_ms()};
}

}  // namespace

absl::Status MetadataReplay::Record(const v1::MetadataRecord& record) {
  switch (record.record_case()) {
    case v1::MetadataRecord::kCluster:
      return Replay(record.cluster());
    case v1::MetadataRecord::kRegisterBroker:
      return Replay(record.register_broker());
    case v1::MetadataRecord::kBrokerChange:
      return Replay(record.broker_change());
    case v1::MetadataRecord::kUnregisterBroker:
      return Replay(record.unregister_broker());
    case v1::MetadataRecord::kTopic:
      return Replay(record.topic());
    case v1::MetadataRecord::kTopicChange:
      return ReplayTopicChange(record.topic_change());
    case v1::MetadataRecord::kRemoveTopic:
      return Replay(record.remove_topic());
    case v1::MetadataRecord::kPartition:
      return Replay(record.partition());
    case v1::MetadataRecord::kPartitionChange:
      return Replay(record.partition_change());
    case v1::MetadataRecord::kConfig:
      return Replay(record.config());
    case v1::MetadataRecord::kProducerIds:
      return Replay(record.producer_ids());
    case v1::MetadataRecord::kUser:
      return Replay(record.user());
    case v1::MetadataRecord::kAcl:
      return Replay(record.acl());
    case v1::MetadataRecord::kQuota:
      return Replay(record.quota());
    case v1::MetadataRecord::kRevocation:
      return Replay(record.revocation());
    case v1::MetadataRecord::kFeatureLevel:
      return Replay(record.feature_level());
    case v1::MetadataRecord::kBalance:
      return Replay(record.balance());
    case v1::MetadataRecord::kBucket:
      return Replay(record.bucket());
    case v1::MetadataRecord::kTier:
      return Replay(record.tier());
    case v1::MetadataRecord::kRestoredEnds:
      return Replay(record.restored_ends());
    case v1::MetadataRecord::kLink:
      return Replay(record.link());
    case v1::MetadataRecord::kLinkedTopic:
      return Replay(record.linked_topic());
    case v1::MetadataRecord::kLinkedPartition:
      return Replay(record.linked_partition());
    case v1::MetadataRecord::kCopiedAcl:
      return Replay(record.copied_acl());
    case v1::MetadataRecord::RECORD_NOT_SET:
      break;
  }
  return MakeError(v1::UNSUPPORTED_VERSION,
                   "the record type is unknown; a newer version has written it. Upgrade this node");
}

absl::Status MetadataReplay::Restore(const v1::BrokerState& state) {
  ASSIGN_OR_RETURN(auto broker, BrokerFromState(state));
  if (image_.FindBroker(broker.id) != nullptr) {
    return InvalidRecord(absl::StrCat("broker ", broker.id.value(), " is registered twice"));
  }
  PutBroker(std::move(broker));
  return absl::OkStatus();
}

absl::Status MetadataReplay::RestorePurged(const std::string& topic_id) {
  const auto id = TopicId::FromBytes(topic_id);
  if (!id || id->IsNone()) return InvalidRecord("the id of a deleted topic is invalid");
  if (image_.FindTopicIncludingDeleted(*id) != nullptr || image_.purged_topics().Contains(*id)) {
    return InvalidRecord(absl::StrCat("deleted topic ", id->ToString(), " occurs twice"));
  }
  RememberPurged(*id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Finish() {
  for (BrokerId id : delta_.brokers) {
    const Broker* broker = image_.FindBroker(id);
    if (broker != nullptr && !broker->fenced) continue;
    const auto& led = image_.PartitionsLedBy(id);
    if (!led.empty()) {
      return InvalidRecord(absl::StrCat("broker ", id.value(), " is ",
                                        broker == nullptr ? "unregistered" : "fenced",
                                        " but would still lead ", led.size(),
                                        " partitions, one of them ", ToString(*led.begin())));
    }
  }
  for (const PartitionId& id : delta_.partitions) {
    RETURN_IF_ERROR(CheckLeader(id));
  }
  undo_.push_back([this, before = image_.contents_.history.position] {
    image_.contents_.history.position = before;
  });
  image_.contents_.history.position = position_;
  return absl::OkStatus();
}

void MetadataReplay::RollBack() {
  for (auto step = undo_.rbegin(); step != undo_.rend(); ++step) (*step)();
  undo_.clear();
  has_edited_security_ = false;
  has_edited_bucket_ = false;
  has_edited_links_ = false;
  delta_ = MetadataDelta();
}

SecurityMetadata& MetadataReplay::EditSecurity() {
  SecurityMetadata& security = image_.contents_.security;
  if (!std::exchange(has_edited_security_, true)) {
    undo_.push_back([&security, before = security] { security = before; });
  }
  return security;
}

absl::Status MetadataReplay::Replay(const v1::User& record) {
  absl::Status valid = CheckUserName(record.name());
  for (const std::string& role : record.roles()) valid.Update(CheckRoleName(role));
  for (const v1::ScramCredential& each : record.credentials()) {
    valid.Update(CheckScramParameters(each.mechanism(), each.iterations(), each.salt()));
  }
  if (!valid.ok()) return InvalidRecord(std::string(valid.message()));
  EditSecurity().users.Edit().Put(record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::AclRecord& record) {
  const absl::Status valid = CheckAcl(record.acl());
  if (!valid.ok()) return InvalidRecord(std::string(valid.message()));
  const bool was_copied = image_.links().WasCopied(record.acl());
  if (record.removed()) EditLinks().ForgetAcl(record.acl());
  AclSet& acls = EditSecurity().acls.Edit();
  if (record.removed() ? acls.Remove(record.acl()) || was_copied : acls.Add(record.acl()))
    return absl::OkStatus();
  return InvalidRecord(absl::StrCat("the ACL '", ToText(record.acl()),
                                    record.removed() ? "' does not exist" : "' exists already"));
}

absl::Status MetadataReplay::Replay(const v1::Quota& record) {
  const absl::Status valid = CheckQuota(record);
  if (!valid.ok()) return InvalidRecord(std::string(valid.message()));
  EditSecurity().quotas.Edit().Put(record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::RevocationRecord& record) {
  const absl::Status valid = CheckRevokedCertificate(record.certificate());
  if (!valid.ok()) return InvalidRecord(std::string(valid.message()));
  EditSecurity().revocations.Edit().Apply(record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::FeatureLevelRecord& record) {
  MetadataContents& contents = image_.contents_;
  if (record.feature_level() < contents.feature_level ||
      record.required_level() < contents.required_level ||
      record.required_level() < record.feature_level()) {
    return InvalidRecord("a feature level would fall, or is above the required level");
  }
  undo_.push_back(
      [&contents, feature = contents.feature_level, required = contents.required_level] {
        contents.feature_level = feature;
        contents.required_level = required;
      });
  contents.feature_level = record.feature_level();
  contents.required_level = record.required_level();
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::BalanceRecord& record) {
  ASSIGN_OR_RETURN(BalanceState state, BalanceState::FromRecord(record));
  undo_.push_back([this, before = image_.contents_.balance] { image_.contents_.balance = before; });
  image_.contents_.balance.Edit() = std::move(state);
  return absl::OkStatus();
}

BucketState& MetadataReplay::EditBucket() {
  BucketState& bucket = image_.contents_.bucket;
  if (!std::exchange(has_edited_bucket_, true)) {
    undo_.push_back([&bucket, before = bucket] { bucket = before; });
  }
  return bucket;
}

absl::Status MetadataReplay::Replay(const v1::BucketRecord& record) {
  const bool is_valid =
      record.url().empty() ? record.ByteSizeLong() == 0 : record.id() != 0 && record.owner() > 0;
  const auto is_topic_id = [](const std::string& id) { return TopicId::FromBytes(id).has_value(); };
  if (!is_valid || !std::ranges::all_of(record.topics_to_purge(), is_topic_id)) {
    return InvalidRecord("the description of the bucket is incomplete or invalid");
  }
  delta_.bucket_changed = delta_.bucket_changed || ChangesTiers(image_.bucket().record(), record);
  EditBucket().SetRecord(record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::TierRecord& record) {
  const PartitionId id{TopicId::FromBytes(record.topic_id()).value_or(TopicId()),
                       PartitionIndex(record.partition())};
  const v1::TierPointer& pointer = record.pointer();
  if (!image_.bucket().is_set() || image_.FindPartition(id) == nullptr || pointer.owner() <= 0 ||
      pointer.log_start() < 0 || pointer.log_start() > pointer.end()) {
    return InvalidRecord(
        absl::StrCat("the tier of partition ", ToString(id),
                     " is invalid, or the partition or the bucket does not exist"));
  }
  EditBucket().SetPointer(id, pointer);
  delta_.tiers.insert(id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::RestoredEndsRecord& record) {
  const TopicId id = TopicId::FromBytes(record.topic_id()).value_or(TopicId());
  if (!image_.bucket().is_set() || image_.FindTopicIncludingDeleted(id) == nullptr ||
      record.restore_epoch() <= 0 ||
      std::ranges::any_of(record.ends(), [](int64_t end) { return end < 0; })) {
    return InvalidRecord(absl::StrCat("the restored ends of topic ", id.ToString(),
                                      " are invalid, or the topic or the bucket does not exist"));
  }
  EditBucket().SetRestoredEnds(id, record);
  return absl::OkStatus();
}

LinkState& MetadataReplay::EditLinks() {
  LinkState& links = image_.contents_.links;
  if (!std::exchange(has_edited_links_, true)) {
    undo_.push_back([&links, before = links] { links = before; });
  }
  return links;
}

void MetadataReplay::KeepRewinds(TopicId topic) {
  if (image_.feature_level() >= kCutLevel) EditLinks().KeepRewinds(topic);
}

absl::Status MetadataReplay::Replay(const v1::LinkRecord& record) {
  const v1::LinkRecord* named = image_.links().Find(record.name());
  if (record.id() == 0 || record.name().empty() || record.bootstrap().empty() ||
      (named != nullptr && named->id() != record.id())) {
    return InvalidRecord("a link is incomplete, or has the name of another link");
  }
  if (record.removed()) {
    for (const TopicId topic : image_.links().TopicsOf(record.id())) {
      if (image_.links().CopyingLinkOf(topic) != 0) delta_.topic_configs.insert(topic);
      KeepRewinds(topic);
    }
  }
  EditLinks().SetLink(record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::LinkedTopicRecord& record) {
  const TopicId id = TopicId::FromBytes(record.topic_id()).value_or(TopicId());
  const Topic* topic = image_.FindTopicById(id);
  if (topic == nullptr) return UnknownTopic(record.topic_id());
  if (IsInternalTopicName(topic->name) || image_.links().Find(record.link_id()) == nullptr)
    return InvalidRecord("topic " + topic->name + " is internal, or its link does not exist");
  if (const v1::LinkedTopicRecord* old = image_.links().FindTopic(id);
      old != nullptr && old->link_id() != record.link_id())
    KeepRewinds(id);
  EditLinks().SetTopic(id, record);
  delta_.topic_configs.insert(id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::LinkedPartitionRecord& record) {
  const PartitionId id = PartitionIdIn(record);
  if (image_.FindPartition(id) == nullptr ||
      (!record.is_from_former_link() && image_.links().FindTopic(id.topic) == nullptr) ||
      record.version() <= 0 || record.begin_offset() < 0 || record.rewind().offset() < 0) {
    return InvalidRecord(absl::StrCat("the copy of partition ", ToString(id),
                                      " is invalid, or no link has this partition"));
  }
  EditLinks().SetPartition(id, record);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::CopiedAclRecord& record) {
  if (image_.links().Find(record.link_id()) == nullptr || !CheckAcl(record.acl()).ok()) {
    return InvalidRecord("a copied ACL is invalid, or its link does not exist");
  }
  EditLinks().AddAcl(record.link_id(), record.acl());
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::ClusterRecord& record) {
  const auto id = ClusterId::FromBytes(record.cluster_id());
  if (!id || id->IsNone()) return InvalidRecord("the cluster id is invalid");
  if (!image_.contents_.cluster_id.IsNone() && image_.contents_.cluster_id != *id) {
    return InvalidRecord(absl::StrCat("cluster id ", id->ToString(), " would replace ",
                                      image_.contents_.cluster_id.ToString()));
  }
  if (!record.quorum_id().empty()) {
    const auto quorum = QuorumId::FromBytes(record.quorum_id());
    if (!quorum || !image_.history().quorum.IsNone()) {
      return InvalidRecord("the quorum id is invalid, or the quorum has an id already");
    }
    undo_.push_back([this] { image_.contents_.history.quorum = QuorumId(); });
    image_.contents_.history.quorum = *quorum;
  }
  undo_.push_back(
      [this, before = image_.contents_.cluster_id] { image_.contents_.cluster_id = before; });
  image_.contents_.cluster_id = *id;
  delta_.cluster_changed = true;
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::RegisterBrokerRecord& record) {
  ASSIGN_OR_RETURN(
      auto broker,
      BrokerFromRegistration(record, BrokerEpoch(static_cast<int64_t>(position_.index.value()))));
  const Broker* old = image_.FindBroker(broker.id);
  if (old != nullptr && old->epoch >= broker.epoch) {
    return InvalidRecord(absl::StrCat(
        "broker ", broker.id.value(), " is already registered with epoch ", old->epoch.value(),
        ", and the new epoch ", broker.epoch.value(), " is not greater"));
  }
  PutBroker(std::move(broker));
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::BrokerChangeRecord& record) {
  const Broker* found = image_.FindBroker(BrokerId(record.broker_id()));
  if (found == nullptr || found->epoch != BrokerEpoch(record.broker_epoch())) {
    return InvalidRecord(
        absl::StrCat("the record changes broker ", record.broker_id(), " with epoch ",
                     record.broker_epoch(), ", but that broker is ",
                     found == nullptr ? "not registered" : "registered with another epoch"));
  }
  Broker changed = *found;
  if (record.has_fenced()) changed.fenced = record.fenced();
  if (record.has_stopping()) changed.stopping = record.stopping();
  if (!record.expiry_times().empty())
    changed.expiry_times = ExpiryTimesFromProto(record.expiry_times());
  for (BrokerDirectory& directory : changed.directories) {
    if (directory.id.ToBytes() != record.directory_id()) continue;
    if (record.has_cannot_write()) directory.cannot_write = record.cannot_write();
    if (record.has_is_demoted()) directory.is_demoted = record.is_demoted();
    if (record.has_offline()) directory.offline = record.offline();
    if (record.has_stored_epoch()) directory.stored_epoch = BrokerEpoch(record.stored_epoch());
  }
  PutBroker(std::move(changed));
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::UnregisterBrokerRecord& record) {
  const BrokerId id(record.broker_id());
  const Broker* found = image_.FindBroker(id);
  if (found == nullptr || found->epoch != BrokerEpoch(record.broker_epoch())) {
    return InvalidRecord(absl::StrCat(
        "broker ", id.value(), " cannot be unregistered, because it is not registered with epoch ",
        record.broker_epoch()));
  }
  if (const auto& held = image_.PartitionsOn(id); !held.empty()) {
    return InvalidRecord(absl::StrCat("broker ", id.value(),
                                      " cannot be unregistered, because it has ", held.size(),
                                      " replicas, for example of ", ToString(*held.begin())));
  }
  undo_.push_back([this, before = *found] { image_.PutBroker(before); });
  image_.RemoveBroker(id);
  delta_.brokers.insert(id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::TopicRecord& record) {
  const auto id = TopicId::FromBytes(record.topic_id());
  if (!id || id->IsNone()) return InvalidRecord("a topic id is invalid");
  if (image_.FindTopicIncludingDeleted(*id) != nullptr) {
    return InvalidRecord(absl::StrCat("topic id ", id->ToString(), " is already in use"));
  }
  if (image_.purged_topics().Contains(*id)) {
    return InvalidRecord(absl::StrCat("topic id ", id->ToString(), " belongs to a deleted topic"));
  }
  RETURN_IF_ERROR(CheckNameOf(record));
  const std::string name = NameIn(record);
  undo_.push_back([this, id = *id] { image_.TakeTopic(id); });
  image_.PutTopic(Topic{*id, name, {}, image_.DefaultsOfTopic(name), {}, DeletionIn(record)});
  delta_.TopicCreated(*id, name);
  return absl::OkStatus();
}

absl::Status MetadataReplay::CheckNameOf(const v1::TopicRecord& record) const {
  if (auto status = CheckTopicName(record.name()); !status.ok()) {
    return InvalidRecord(std::string(status.message()));
  }
  const Topic* other = image_.FindColliding(record.name());
  if (other == nullptr || record.has_deleted_unix_ms()) return absl::OkStatus();
  return InvalidRecord(absl::StrCat("topic ", record.name(), " collides with topic ", other->name));
}

absl::Status MetadataReplay::ReplayTopicChange(const v1::TopicRecord& record) {
  const auto id = TopicId::FromBytes(record.topic_id());
  const Topic* topic = id ? image_.FindTopicIncludingDeleted(*id) : nullptr;
  if (topic == nullptr) return UnknownTopic(record.topic_id());
  if (topic->deletion.has_value() == record.has_deleted_unix_ms()) {
    return InvalidRecord(absl::StrCat("topic ", id->ToString(),
                                      topic->deletion ? " is deleted already" : " is not deleted"));
  }
  // Internal topics get fewer defaults, so a change to or from an internal name would change the
  // settings in effect.
  if (IsInternalTopicName(topic->name) || IsInternalTopicName(record.name()))
    return InvalidRecord("an internal topic can only be purged, and never be undeleted");
  RETURN_IF_ERROR(CheckNameOf(record));
  undo_.push_back([this, id = *id, name = topic->name, deletion = topic->deletion] {
    image_.RenameTopic(id, name, deletion);
  });
  KeepRewinds(*id);
  EditLinks().ForgetTopic(*id);
  delta_.TopicRenamed(*id, topic->name);
  image_.RenameTopic(*id, NameIn(record), DeletionIn(record));
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::RemoveTopicRecord& record) {
  const auto id = TopicId::FromBytes(record.topic_id());
  if (!id || image_.FindTopicIncludingDeleted(*id) == nullptr)
    return UnknownTopic(record.topic_id());
  if (image_.bucket().HasTier(*id) ||
      TierModeOf(image_, *image_.FindTopicIncludingDeleted(*id)) != TierMode::kNone) {
    EditBucket().PurgeTopic(*id);
  }
  if (image_.bucket().RestoredEndOf({*id, PartitionIndex(0)})) EditBucket().ForgetRestoredEnds(*id);
  EditLinks().ForgetTopic(*id);
  EditLinks().ForgetKeptRewinds(*id);
  auto topic = std::make_shared<Topic>(image_.TakeTopic(*id));
  delta_.TopicPurged(*id, topic->name);
  undo_.push_back([this, topic] { image_.PutTopic(std::move(*topic)); });
  RememberPurged(*id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::PartitionRecord& record) {
  const auto topic_id = TopicId::FromBytes(record.topic_id());
  const Topic* topic = topic_id ? image_.FindTopicIncludingDeleted(*topic_id) : nullptr;
  if (topic == nullptr) return UnknownTopic(record.topic_id());
  const PartitionId id{*topic_id, PartitionIndex(record.partition())};
  const auto count = static_cast<int64_t>(topic->partitions.size());
  if (record.partition() < 0 || record.partition() > count) {
    return InvalidRecord(absl::StrCat("partition ", record.partition(), " of topic ", topic->name,
                                      " would leave a gap after ", count));
  }
  ASSIGN_OR_RETURN(auto partition, PartitionFromRecord(record));
  RETURN_IF_ERROR(CheckPartition(partition));
  RETURN_IF_ERROR(CheckReplicasAreRegistered(partition));
  if (record.partition() == count) {
    undo_.push_back([this, id] { image_.RemoveLastPartition(id.topic); });
  } else {
    const Partition& before = topic->partitions[record.partition()];
    RETURN_IF_ERROR(CheckSuccession(before, partition));
    undo_.push_back([this, id, before] { image_.PutPartition(id, before); });
  }
  image_.PutPartition(id, std::move(partition));
  delta_.partitions.insert(id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::PartitionChangeRecord& record) {
  const auto topic_id = TopicId::FromBytes(record.topic_id());
  if (!topic_id) return UnknownTopic(record.topic_id());
  const PartitionId id{*topic_id, PartitionIndex(record.partition())};
  const Partition* before = image_.FindPartition(id);
  if (before == nullptr) {
    return InvalidRecord(absl::StrCat("partition ", ToString(id), " does not exist"));
  }
  Partition after = PartitionAfter(*before, record);
  RETURN_IF_ERROR(CheckPartition(after));
  RETURN_IF_ERROR(CheckSuccession(*before, after));
  undo_.push_back([this, id, before = *before] { image_.PutPartition(id, before); });
  image_.PutPartition(id, std::move(after));
  delta_.partitions.insert(id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::ConfigRecord& record) {
  if (record.key().empty()) return InvalidRecord("a setting has no key");
  switch (record.resource()) {
    case v1::CONFIG_RESOURCE_TOPIC:
      return ReplayTopicConfig(record);
    case v1::CONFIG_RESOURCE_BROKER:
      return ReplayBrokerConfig(record);
    case v1::CONFIG_RESOURCE_GROUP:
      return ReplayGroupConfig(record);
    default:
      return MakeError(v1::UNSUPPORTED_VERSION, "a setting of an unknown resource type (",
                       static_cast<int>(record.resource()), "); upgrade this node");
  }
}

absl::Status MetadataReplay::ReplayTopicConfig(const v1::ConfigRecord& record) {
  const auto id = TopicId::Parse(record.resource_name());
  if (!id || image_.FindTopicIncludingDeleted(*id) == nullptr) {
    return InvalidRecord(
        absl::StrCat("a setting of topic ", record.resource_name(), ", which does not exist"));
  }
  const auto set = [this, id = *id, key = record.key()](std::optional<std::string> value) {
    Topic& topic = image_.EditTopic(id);
    auto before = SetConfig(topic.own_configs, key, std::move(value));
    topic.configs = WithDefaults(topic.own_configs, image_.DefaultsOfTopic(topic.name));
    return before;
  };
  undo_.push_back([set, before = set(ValueOf(record))] { set(before); });
  delta_.topic_configs.insert(*id);
  return absl::OkStatus();
}

absl::Status MetadataReplay::ReplayBrokerConfig(const v1::ConfigRecord& record) {
  const auto set = [this, name = record.resource_name(),
                    key = record.key()](const std::optional<std::string>& value) {
    const std::string topic_key = name.empty() ? TopicKeyOf(key) : "";
    if (!topic_key.empty()) ApplyTopicDefault(topic_key, value);
    return SetConfigOf(image_.contents_.broker_configs, name, key, value);
  };
  undo_.push_back([set, before = set(ValueOf(record))] { set(before); });
  delta_.broker_configs.insert(record.resource_name());
  return absl::OkStatus();
}

void MetadataReplay::ApplyTopicDefault(const std::string& key,
                                       const std::optional<std::string>& value) {
  const bool is_for_all = value && !DefaultsOfInternalTopics({{key, *value}}).empty();
  for (auto& [id, topic] : image_.contents_.topics.Edit()) {
    const bool applies = is_for_all || !IsInternalTopicName(topic->name);
    if (topic->own_configs.contains(key) || (!applies && !topic->configs.contains(key))) continue;
    SetConfig(topic.Edit().configs, key, applies ? value : std::nullopt);
    delta_.topic_configs.insert(id);
  }
}

absl::Status MetadataReplay::ReplayGroupConfig(const v1::ConfigRecord& record) {
  const auto set = [this, name = record.resource_name(),
                    key = record.key()](std::optional<std::string> value) {
    return SetConfigOf(image_.contents_.group_configs.Edit(), name, key, std::move(value));
  };
  undo_.push_back([set, before = set(ValueOf(record))] { set(before); });
  return absl::OkStatus();
}

absl::Status MetadataReplay::Replay(const v1::ProducerIdsRecord& record) {
  const ProducerId next(record.next_producer_id());
  if (next <= image_.contents_.next_producer_id) {
    return InvalidRecord(absl::StrCat("next producer id ", next.value(), " is not greater than ",
                                      image_.contents_.next_producer_id.value()));
  }
  undo_.push_back([this, before = image_.contents_.next_producer_id] {
    image_.contents_.next_producer_id = before;
  });
  image_.contents_.next_producer_id = next;
  delta_.producer_ids_changed = true;
  return absl::OkStatus();
}

void MetadataReplay::PutBroker(Broker broker) {
  const BrokerId id = broker.id;
  if (const Broker* old = image_.FindBroker(id); old != nullptr) {
    undo_.push_back([this, before = *old] { image_.PutBroker(before); });
  } else {
    undo_.push_back([this, id] { image_.RemoveBroker(id); });
  }
  image_.PutBroker(std::move(broker));
  delta_.brokers.insert(id);
}

void MetadataReplay::RememberPurged(TopicId id) {
  const auto forgotten = image_.contents_.purged_topics.Edit().Add(id);
  undo_.push_back([this, forgotten] { image_.contents_.purged_topics.Edit().UndoAdd(forgotten); });
}

absl::Status MetadataReplay::CheckReplicasAreRegistered(const Partition& partition) const {
  for (const PartitionReplica& replica : partition.replicas) {
    if (image_.FindBroker(replica.broker) == nullptr) {
      return InvalidRecord(absl::StrCat("a replica is on broker ", replica.broker.value(),
                                        ", which is not registered"));
    }
  }
  return absl::OkStatus();
}

absl::Status MetadataReplay::CheckLeader(const PartitionId& id) const {
  const BrokerId leader = image_.FindPartition(id)->leader;
  if (leader == kNoBroker) return absl::OkStatus();
  const Broker* broker = image_.FindBroker(leader);
  if (broker == nullptr || broker->fenced) {
    return InvalidRecord(absl::StrCat("leader ", leader.value(), " of partition ", ToString(id),
                                      " is ", broker == nullptr ? "not registered" : "fenced"));
  }
  return absl::OkStatus();
}

}  // namespace conclave
