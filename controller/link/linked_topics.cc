#include "controller/link/linked_topics.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/topic_config.h"
#include "common/data/link/followed_settings.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/topics/creation_limits.h"
#include "controller/core/topics/partition_creation.h"
#include "controller/core/topics/topic_changes.h"
#include "controller/core/topics/topic_creation.h"

namespace conclave::controller {
namespace {

// Returns the ACLs that a link gets with the topics that it takes over, by the names of the topics.
// It removes those that the source has revoked. All other kinds of ACLs stay with the operator.
std::multimap<std::string, v1::Acl> AclsToTakeOver(const MetadataImage& image,
                                                   const v1::LinkRecord& link) {
  std::multimap<std::string, v1::Acl> acls;
  if (link.topics_to_take_over().empty()) return acls;
  for (const v1::Acl& acl : image.security().acls->ToList()) {
    const std::string_view user = UserNameIn(acl.principal());
    if (acl.resource_type() == v1::RESOURCE_TYPE_TOPIC && !acl.prefixed() && !acl.deny() &&
        !user.empty() && user != "*")
      acls.emplace(acl.name(), acl);
  }
  return acls;
}

// Returns the last deleted topic with this name; nullptr if there is none.
const Topic* LastDeletedTopic(const MetadataImage& image, const std::string& name) {
  const Topic* last = nullptr;
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    const Topic* topic = image.FindTopicIncludingDeleted(id);
    if (topic->deletion->name == name) last = topic;
  }
  return last;
}

// Gives a new copy what a take-over of the deleted topic would have kept: the number of replicas,
// and the own settings that do not follow the source.
void InheritFromDeletedTopic(const Topic& deleted, v1::NewTopic& copy) {
  const Partition& first = deleted.partitions.front();
  copy.set_replication_factor(static_cast<int32_t>(first.replicas.size() - first.removing.size()));
  for (const auto& [key, value] : deleted.own_configs) {
    // A copy must not have the setting that deletes its records in the bucket.
    if (!IsFollowedSetting(key) && key != kRemoteDeleteOnDisable)
      (*copy.mutable_configs())[key] = value;
  }
}

// Plans the changes of one request on a copy of the metadata, so that each sees the earlier ones.
class TopicFollower {
 public:
  using Wanted = v1::UpdateLinkRequest::Topic;

  TopicFollower(const MetadataImage& image, const ReplicaReports& reports,
                const v1::LinkRecord& link, Now now)
      : image_(image),
        reports_(reports),
        link_(link),
        now_(now),
        random_(link.id() ^ image.position().index.value() ^
                (static_cast<uint64_t>(now.wall.unix_millis()) << 20)) {}

  absl::Status Follow(const Wanted& wanted) {
    const Topic* topic = image_.FindTopic(wanted.name());
    if (topic == nullptr || image_.links().CopyingLinkOf(topic->id) != link_.id()) {
      if (link_.is_finished() || std::ranges::count(link_.promoted_topics(), wanted.name()) > 0 ||
          !filter_.SelectsTopic(wanted.name()))
        return MakeError(v1::POLICY_VIOLATION, "the link does not select the topic any more");
      RETURN_IF_ERROR(topic == nullptr ? Create(wanted) : TakeOver(*topic, wanted));
    }
    RETURN_IF_ERROR(AddPartitions(*image_.FindTopic(wanted.name()), wanted));
    return Configure(*image_.FindTopic(wanted.name()), wanted);
  }

  Batches TakeBatches() { return std::move(batches_); }

 private:
  static ConfigMap SettingsOf(const Wanted& wanted) {
    return {wanted.configs().begin(), wanted.configs().end()};
  }

  absl::Status Add(Batches batches) {
    for (v1::MetadataBatch& batch : batches) {
      RETURN_IF_ERROR(image_.Apply({image_.position().index + 1, image_.position().term}, batch));
      batches_.push_back(std::move(batch));
    }
    return absl::OkStatus();
  }

  v1::MetadataRecord LinkingRecord(const std::string& topic_id, const Wanted& wanted) const {
    v1::MetadataRecord record;
    record.mutable_linked_topic()->set_topic_id(topic_id);
    record.mutable_linked_topic()->set_link_id(link_.id());
    record.mutable_linked_topic()->set_source_topic_id(wanted.source_topic_id());
    return record;
  }

  // Operators delete a topic so that the link copies it again. It must not lose its backup or its
  // durability then.
  absl::Status Create(const Wanted& wanted) {
    v1::NewTopic topic;
    topic.set_name(wanted.name());
    topic.set_partitions(std::min(wanted.partitions(), kMaxPartitionsPerRequest));
    const ConfigMap own =
        MissingSettings(SettingsOf(wanted), {}, image_.DefaultsOfTopic(wanted.name()));
    topic.mutable_configs()->insert(own.begin(), own.end());
    const Topic* deleted = LastDeletedTopic(image_, wanted.name());
    if (deleted == nullptr) return CreateAs(topic, wanted);
    InheritFromDeletedTopic(*deleted, topic);
    // A cluster that has no bucket any more has no backup to keep.
    if (!image_.bucket().is_set()) topic.mutable_configs()->erase(kRemoteStorageEnable);
    const absl::Status created = CreateAs(topic, wanted);
    if (created.ok()) return created;
    return MakeError(ErrorCodeOf(created), created.message(),
                     ". The copy gets the replicas and the settings of the deleted topic with this "
                     "name. To use the defaults instead, purge that topic");
  }

  absl::Status CreateAs(const v1::NewTopic& topic, const Wanted& wanted) {
    v1::CreateTopicsRequest request;
    *request.add_topics() = topic;
    auto change = CreateTopics(image_, reports_, request, Requester::kUser, random_, now_);
    RETURN_IF_ERROR(StatusFromError(change.response.topics(0).error()));
    // One batch creates the topic and links it, so that no producer can write in between.
    *change.batches.back().add_records() =
        LinkingRecord(change.response.topics(0).topic_id(), wanted);
    return Add(std::move(change.batches));
  }

  absl::Status TakeOver(const Topic& topic, const Wanted& wanted) {
    if (const v1::LinkRecord* other = image_.links().Find(image_.links().CopyingLinkOf(topic.id)))
      return MakeError(v1::TOPIC_ALREADY_EXISTS, "the link \"", other->name(),
                       "\" copies a topic with this name. Exclude it from one of the links");
    if (std::ranges::count(link_.topics_to_take_over(), topic.id.ToBytes()) == 0) {
      return MakeError(v1::TOPIC_ALREADY_EXISTS,
                       "a topic with this name exists here. Delete that topic, exclude it with "
                       "'conclave link alter --exclude-topics', or create a link with --take-over");
    }
    if (static_cast<int32_t>(topic.partitions.size()) > wanted.partitions()) {
      return MakeError(v1::INVALID_PARTITIONS, "it has ", topic.partitions.size(),
                       " partitions here, but only ", wanted.partitions(),
                       " at the source. Add partitions at the source, or delete the topic here");
    }
    BatchBuilder builder(now_.wall);
    for (auto [acl, end] = acls_.equal_range(topic.name); acl != end; ++acl) {
      v1::MetadataRecord mark;
      mark.mutable_copied_acl()->set_link_id(link_.id());
      *mark.mutable_copied_acl()->mutable_acl() = acl->second;
      builder.Add(std::move(mark));
    }
    builder.Add(LinkingRecord(topic.id.ToBytes(), wanted));
    return Add(builder.Take());
  }

  absl::Status AddPartitions(const Topic& topic, const Wanted& wanted) {
    const auto present = static_cast<int32_t>(topic.partitions.size());
    if (present >= wanted.partitions()) return absl::OkStatus();
    v1::CreatePartitionsRequest request;
    request.set_topic(topic.name);
    request.set_partitions(std::min(wanted.partitions(), present + kMaxPartitionsPerRequest));
    ASSIGN_OR_RETURN(auto change, CreatePartitions(image_, reports_, request, random_, now_));
    return Add(std::move(change.batches));
  }

  absl::Status Configure(const Topic& topic, const Wanted& wanted) {
    const ConfigMap settings = SettingsOf(wanted);
    const absl::Status result = ApplySettings(topic, settings);
    // A tiered copy cannot become compacted. After a promotion, its retention must not delete the
    // records that the source has kept.
    if (!result.ok() && IsCompacted(settings) && !IsCompacted(topic.configs))
      RETURN_IF_ERROR(ApplySettings(topic, {{"retention.ms", "-1"}, {"retention.bytes", "-1"}}));
    return result;
  }

  absl::Status ApplySettings(const Topic& topic, const ConfigMap& settings) {
    const ConfigMap missing = MissingSettings(settings, topic.own_configs, topic.configs);
    if (missing.empty()) return absl::OkStatus();
    v1::AlterConfigsRequest request;
    request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
    request.set_name(topic.name);
    request.set_allow_deletion(true);
    request.mutable_set()->insert(missing.begin(), missing.end());
    ASSIGN_OR_RETURN(auto change, AlterConfigs(image_, reports_, request, now_));
    return Add(std::move(change.batches));
  }

  MetadataImage image_;
  const ReplicaReports& reports_;
  const v1::LinkRecord& link_;
  const NameFilter filter_{link_.settings()};
  const std::multimap<std::string, v1::Acl> acls_ = AclsToTakeOver(image_, link_);
  const Now now_;
  Random random_;
  Batches batches_;
};

}  // namespace

Change<v1::UpdateLinkResponse> FollowTopics(const MetadataImage& image,
                                            const ReplicaReports& reports,
                                            const v1::LinkRecord& link,
                                            const v1::UpdateLinkRequest& request, Now now) {
  TopicFollower follower(image, reports, link, now);
  v1::UpdateLinkResponse response;
  for (const auto& topic : request.topics())
    *response.add_results() = ErrorFromStatus(follower.Follow(topic));
  return {follower.TakeBatches(), std::move(response)};
}

absl::Status CheckNotFollowed(const MetadataImage& image, const v1::AlterConfigsRequest& request) {
  const Topic* topic = image.FindTopic(request.name());
  if (topic == nullptr) return absl::OkStatus();
  std::set<std::string> changed;
  for (const std::string& key : request.unset()) {
    if (topic->own_configs.contains(key)) changed.insert(key);
  }
  for (const auto& [key, value] : request.set()) {
    if (!topic->configs.contains(key) || topic->configs.at(key) != value) changed.insert(key);
  }
  const auto followed = std::ranges::find_if(changed, IsFollowedSetting);
  const absl::Status linked = image.links().CheckNotLinked(topic->id, topic->name);
  if (followed == changed.end() || linked.ok()) return absl::OkStatus();
  return MakeError(v1::POLICY_VIOLATION, "cannot change ", *followed, ": ", linked.message());
}

absl::Status CheckNotFollowed(const MetadataImage& image,
                              const v1::CreatePartitionsRequest& request) {
  const Topic* topic = image.FindTopic(request.topic());
  return topic == nullptr ? absl::OkStatus() : image.links().CheckNotLinked(topic->id, topic->name);
}

}  // namespace conclave::controller
