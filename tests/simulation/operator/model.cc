#include "tests/simulation/operator/model.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::operator_sim {
namespace {

constexpr Duration kTick = Duration::Milliseconds(500);

std::vector<PartitionId> PartitionsOf(const Topic& topic) {
  std::vector<PartitionId> ids;
  for (size_t i = 0; i < topic.partitions.size(); ++i)
    ids.push_back({topic.id, PartitionIndex(static_cast<int32_t>(i))});
  return ids;
}

TopicRules RulesOf(const MetadataImage& image, const Topic& topic) {
  return TopicRules::Of(topic.own_configs,
                        topic.name.starts_with("__") ? ConfigMap() : image.ClusterConfigs());
}

std::string ShareSetting(const MetadataImage& image, const std::string& key,
                         const std::string& otherwise) {
  const ConfigMap& settings = image.ConfigsOfGroup(kShareGroup);
  return settings.contains(key) ? settings.at(key) : otherwise;
}

}  // namespace

std::vector<PartitionId> ApplicationPartitions(const MetadataImage& image) {
  std::vector<PartitionId> ids;
  for (const auto& [topic_id, topic] : image.topics_including_deleted()) {
    if (topic->deletion || topic->name.starts_with("__") || topic->name == kDeadLetters) continue;
    for (const PartitionId& id : PartitionsOf(*topic)) ids.push_back(id);
  }
  return ids;
}

Model::Model(World& world) : world_(world) {
  world.SetObserver([this](const MetadataImage& before) { OnChange(before); });
  Tick();
}

void Model::Tick() {
  Update();
  NoteLogs();
  world_.scheduler().After(kTick, [this] { Tick(); });
}

void Model::NoteLogs() {
  for (const int broker : world_.site().RunningBrokers()) {
    for (const PartitionId& id : world_.image().PartitionsOn(BrokerId(broker))) {
      if (FindServing(BrokerId(broker), id) != nullptr) has_had_log_.insert(id);
    }
  }
}

void Model::Update() {
  ApplySettings(world_.image());
  for (const int broker : world_.site().RunningBrokers()) {
    const MetadataImage& image = world_.plane().ImageOf(broker);
    if (world_.plane().IsServing(broker) && image.position() != world_.image().position())
      ApplySettings(image);
  }
  AllowDeletionOfWhatNoDiskHas();
}

void Model::ApplySettings(const MetadataImage& image) {
  const bool starts_late = ShareSetting(image, "share.auto.offset.reset", "earliest") != "earliest";
  for (auto& [id, partition] : partitions_) {
    const Topic* topic = image.FindTopicIncludingDeleted(id.topic);
    if (topic == nullptr) continue;
    if (image.links().CopyingLinkOf(id.topic) != 0) {
      for (const SentRecord& record : source_) partition.Sent(record);
    }
    partition.Apply(RulesOf(image, *topic), world_.now() + kTick);
    if (starts_late) partition.AllowSkip(kShareGroup, INT64_MAX);
  }
  if (ShareSetting(image, "errors.deadletterqueue.topic.name", "") != kDeadLetters ||
      ShareSetting(image, "errors.deadletterqueue.copy.record.enable", "true") != "true")
    dead_letters_.clear();
  for (const auto& [broker, settings] : image.broker_configs()) {
    for (const auto& [key, value] : settings) {
      may_purge_early_ |= key.starts_with("deleted.topic.") || key == "log.dir.free.bytes.min";
      may_have_duplicates_ |= key == "producer.id.expiration.ms";
    }
  }
}

void Model::AllowDeletionOfWhatNoDiskHas() {
  std::erase_if(leaving_, [this](const auto& each) {
    return world_.image().FindPartition(each.first) == nullptr ||
           world_.now() - each.second.in_sync_since > Duration::Seconds(3);
  });
  for (auto& [id, leaving] : leaving_) {
    const Partition& partition = *world_.image().FindPartition(id);
    int64_t first_on_disks = INT64_MAX;
    for (const PartitionReplica& member : partition.replicas) {
      const broker::Replica* replica = FindServing(member.broker, id);
      if (replica == nullptr || !partition.InIsr(member.broker))
        leaving.in_sync_since = world_.now();
      int64_t& log_start = leaving.log_starts[member.broker];
      if (replica != nullptr) log_start = replica->log().log_start().value();
      first_on_disks = std::min(first_on_disks, log_start);
    }
    Of(id).AllowDeletionBelow(first_on_disks);
  }
}

void Model::OnChange(const MetadataImage& before) {
  const MetadataImage& image = world_.image();
  for (const auto& [id, old] : before.topics_including_deleted()) {
    const Topic* topic = image.FindTopicIncludingDeleted(id);
    topic == nullptr ? CheckPurge(*old) : OnTopicChange(before, *old, *topic);
  }
  for (const auto& [id, topic] : image.topics_including_deleted()) FollowLink(before, *topic);
  Update();
}

void Model::CheckPurge(const Topic& topic) {
  if (!deleted_.contains(topic.id) || !(deleted_.at(topic.id) || may_purge_early_))
    world_.Check("the topic " + topic.name + " is purged, although nobody has allowed that");
}

void Model::OnTopicChange(const MetadataImage& before, const Topic& old, const Topic& topic) {
  const MetadataImage& image = world_.image();
  const TopicRules old_rules = RulesOf(before, old);
  const TopicRules rules = RulesOf(image, topic);
  const bool is_allowed = is_deletion_allowed_ || world_.now() < deletion_allowed_until_;
  const bool is_copy =
      image.links().CopyingLinkOf(topic.id) != 0 || before.bucket().record().is_restoring();
  if (rules.DeletesMoreThan(old_rules) && !is_allowed && !is_copy)
    world_.Check("a change without allow_deletion lets " + topic.name + " lose records");
  for (const PartitionId& id : PartitionsOf(old)) {
    const Partition& was = *before.FindPartition(id);
    const Partition& is = *image.FindPartition(id);
    if (is.leader_epoch != was.leader_epoch && absl::StrContains(is.note, "unclean election of") &&
        (is.note != was.note || !was.InIsr(is.leader))) {
      world_.coverage().Count("unclean elections");
      if (rules.elects_uncleanly || old_rules.elects_uncleanly) AllowLoss(id);
    }
    if (!is_allowed) continue;
    if (rules.leaves_bucket && !old_rules.leaves_bucket) leaving_[id].in_sync_since = world_.now();
    if (!image.bucket().is_set()) GiveUpUploaded(id, before.bucket().PointerOf(id).end());
  }
}

void Model::GiveUpUploaded(const PartitionId& id, int64_t uploaded_end) {
  Of(id).AllowDeletionBelow(uploaded_end);
  // If the leader has not loaded its log from the bucket yet, new records get the offsets of the
  // uploaded ones.
  const broker::Replica* leader = FindServing(world_.image().FindPartition(id)->leader, id);
  if (leader == nullptr || leader->reader().end().value() < uploaded_end)
    Of(id).AllowLoss(uploaded_end);
}

const broker::Replica* Model::FindServing(BrokerId broker, const PartitionId& id) const {
  return broker != kNoBroker && world_.plane().IsServing(broker.value())
             ? world_.plane().FindReplica(broker.value(), id)
             : nullptr;
}

void Model::FollowLink(const MetadataImage& before, const Topic& topic) {
  const v1::LinkedTopicRecord* linked = world_.image().links().FindTopic(topic.id);
  if (linked == nullptr) return;
  const bool was_copied = before.links().CopyingLinkOf(topic.id) != 0;
  if (!linked->is_promoted() && !was_copied) {
    // A take-over replaces the records of the topic.
    for (const PartitionId& id : PartitionsOf(topic)) AllowLoss(id);
  } else if (linked->is_promoted() && was_copied && !linked->was_forced()) {
    PartitionModel& copy = Of({topic.id, PartitionIndex(0)});
    for (int64_t offset = 0; const SentRecord& record : source_)
      copy.Acknowledged(record.number, offset++);
    world_.coverage().Count("clean promotions");
  }
}

void Model::AllowLoss(const PartitionId& id) {
  Of(id).AllowLoss();
  dead_letters_.clear();
}

std::optional<PartitionId> Model::Find(const std::string& name, int partition) const {
  const Topic* topic = world_.image().FindTopic(name);
  if (topic == nullptr || partition >= std::ssize(topic->partitions)) return std::nullopt;
  return PartitionId{topic->id, PartitionIndex(partition)};
}

void Model::Requested(const google::protobuf::Message& request) {
  const auto* flag = request.GetDescriptor()->FindFieldByName("allow_deletion");
  is_deletion_allowed_ = flag != nullptr && request.GetReflection()->GetBool(request, flag);
  const auto allow_skip = [this](const auto& reset) {
    const v1::OffsetCommit& start = reset.offsets(0);
    if (const auto id = Find(start.topic(), start.partition()))
      Of(*id).AllowSkip(reset.group(), start.offset());
  };
  if (const auto* commit = dynamic_cast<const v1::CommitOffsetsRequest*>(&request))
    allow_skip(*commit);
  if (const auto* reset = dynamic_cast<const v1::ResetShareOffsetsRequest*>(&request))
    allow_skip(*reset);
  if (const auto* records = dynamic_cast<const v1::DeleteRecordsRequest*>(&request)) {
    const v1::DeleteRecordsPartition& asked = records->partitions(0);
    if (const auto id = Find(asked.topic(), asked.partition()))
      Of(*id).AllowDeletionBelow(asked.before_offset());
  }
  if (const auto* deletion = dynamic_cast<const v1::DeleteTopicsRequest*>(&request)) {
    for (const auto& [id, topic] : world_.image().topics_including_deleted()) {
      if ((topic->deletion ? topic->deletion->name : topic->name) == deletion->names(0))
        deleted_[id] |= deletion->purge();
    }
  }
  const auto* election = dynamic_cast<const v1::ElectLeadersRequest*>(&request);
  if (election != nullptr && election->type() == v1::ELECTION_TYPE_UNCLEAN) {
    if (const auto id = Find(election->topic(), election->partitions(0))) unclean_election_ = *id;
  }
}

void Model::Answered(const absl::Status& status) {
  const bool is_unknown = !status.ok() && !HasNoEffect(ErrorCodeOf(status));
  if (is_deletion_allowed_ && is_unknown)
    deletion_allowed_until_ = world_.now() + Duration::Seconds(30);
  if (unclean_election_ && (status.ok() || is_unknown)) AllowLoss(*unclean_election_);
  is_deletion_allowed_ = false;
  unclean_election_.reset();
}

void Model::PowerWasLost() {
  for (auto& [id, partition] : partitions_) partition.PowerWasLost();
}

void Model::DiskWasLost(int broker) {
  for (const PartitionId& id : world_.image().PartitionsOn(BrokerId(broker))) {
    if (world_.image().FindPartition(id)->replicas.size() > 1) continue;
    lost_disks_.insert(id);
    AllowLoss(id);
  }
}

void Model::ClusterWasLost(bool is_flushed) {
  const MetadataImage& image = world_.image();
  for (auto& [id, partition] : partitions_) {
    const Topic* topic = image.FindTopicIncludingDeleted(id.topic);
    if (!is_flushed || topic == nullptr || !RulesOf(image, *topic).uploads) partition.AllowLoss();
  }
  dead_letters_.clear();
}

void Model::QuorumWasLost() {
  NoteLogs();
  for (const auto& [topic_id, topic] : world_.image().topics_including_deleted()) {
    for (const PartitionId& id : PartitionsOf(*topic)) {
      const Partition& partition = *world_.image().FindPartition(id);
      if (partition.isr.size() < partition.replicas.size()) incomplete_at_recovery_.insert(id);
      if (!has_had_log_.contains(id)) without_log_at_recovery_.insert(id);
    }
  }
}

bool Model::MayNeedUncleanElection(const PartitionId& id) const {
  const Partition* partition = world_.image().FindPartition(id);
  return lost_disks_.contains(id) || without_log_at_recovery_.contains(id) ||
         (partition != nullptr && incomplete_at_recovery_.contains(id) &&
          absl::StrContains(partition->note, "are lost or damaged"));
}

void Model::Rejected(int64_t number) {
  dead_letters_.insert(number);
  Update();
}

}  // namespace conclave::operator_sim
