#include "controller/core/topics/topic_creation.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/replication_factor.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/backup_room.h"
#include "controller/core/base/config_changes.h"
#include "controller/core/base/setting_sizes.h"
#include "controller/core/placement/placement.h"
#include "controller/core/topics/creation_limits.h"
#include "controller/core/topics/partition_creation.h"

namespace conclave::controller {
namespace {

using Assignments = std::vector<std::vector<BrokerId>>;

constexpr int32_t kDefaultPartitions = 1;

// The ids from `first` to `last`. A client determines only the first half of a topic's id, which is
// enough to recognize its retries. With a whole id, it could reuse that of a purged topic, and so
// inherit the logs and objects that still have this id.
struct IdRange {
  static IdRange Beginning(uint64_t high) {
    return {TopicId::FromRandom(high, 0), TopicId::FromRandom(high, UINT64_MAX)};
  }
  TopicId Draw(Random& random) const {
    if (first == last) return first;
    return TopicId::FromRandom(first.high(), random.Next());
  }

  TopicId first;
  TopicId last;
};

// Creates the topics of one request, one after another.
class TopicCreation {
 public:
  TopicCreation(const MetadataImage& image, const ReplicaReports& reports,
                const v1::CreateTopicsRequest& request, Requester requester, Random& random)
      : image_(image),
        reports_(reports),
        request_(request),
        requester_(requester),
        random_(random),
        directories_(image, reports),
        placement_(image) {
    for (const v1::NewTopic& topic : request.topics()) {
      ++times_named_[topic.name()];
      ++times_identified_[topic.topic_id()];
    }
  }

  v1::CreateTopicResult Create(const v1::NewTopic& topic) {
    v1::CreateTopicResult result;
    result.set_name(topic.name());
    if (auto status = TryCreate(topic, result); !status.ok()) {
      *result.mutable_error() = ErrorFromStatus(status);
    }
    return result;
  }

  v1::MetadataBatch TakeBatch() { return std::move(batch_); }

 private:
  absl::Status TryCreate(const v1::NewTopic& topic, v1::CreateTopicResult& result) {
    ASSIGN_OR_RETURN(const IdRange ids, IdsFor(topic));
    ASSIGN_OR_RETURN(const Topic* made, FindEarlierCreation(topic.name(), ids));
    if (made != nullptr) {
      Describe(*made, result);
      return absl::OkStatus();
    }
    RETURN_IF_ERROR(CheckName(topic.name()));
    ASSIGN_OR_RETURN(const auto configs,
                     CheckTopicConfigs({topic.configs().begin(), topic.configs().end()}));
    RETURN_IF_ERROR(CheckHasBucketFor(image_, {}, configs));
    for (const auto& [key, value] : configs)
      RETURN_IF_ERROR(CheckSettingLevel(*TopicSettings().Find(key), value, image_.feature_level()));
    ASSIGN_OR_RETURN(const auto assignments,
                     topic.assignments().empty() ? Place(topic) : ReadAssignments(topic));
    RETURN_IF_ERROR(CheckSettingSizes({}, configs, assignments.size()));
    if (requester_ == Requester::kUser)
      RETURN_IF_ERROR(backup_room_.Take(BackupRoom::BytesOf(topic.name(), configs)));
    ASSIGN_OR_RETURN(auto id, AddRecords(topic, ids.Draw(random_), configs, assignments));
    canonical_names_.emplace(CanonicalTopicName(topic.name()), topic.name());
    partitions_ += assignments.size();
    result.set_partitions(static_cast<int32_t>(assignments.size()));
    result.set_replication_factor(static_cast<int32_t>(assignments.front().size()));
    if (!request_.validate_only()) result.set_topic_id(id.ToBytes());
    return absl::OkStatus();
  }

  // Returns the ids that the topic may get.
  absl::StatusOr<IdRange> IdsFor(const v1::NewTopic& topic) {
    if (topic.topic_id().empty()) return IdRange::Beginning(random_.Next());
    const auto id = TopicId::FromBytes(topic.topic_id());
    if (!id || id->IsNone()) {
      return MakeError(
          v1::INVALID_REQUEST, "the requested id of topic ", topic.name(),
          " is invalid: it needs 16 bytes that are not all zeros. Omit it or generate one");
    }
    if (times_identified_.at(topic.topic_id()) > 1) {
      return MakeError(v1::INVALID_REQUEST, "the requested id of topic ", topic.name(),
                       " occurs more than once in the request; generate one for each topic");
    }
    if (requester_ == Requester::kRestore) return IdRange{*id, *id};
    return IdRange::Beginning(id->high() ^ id->low());
  }

  // Returns the topic if the same request has already created it and the client did not get the
  // answer; otherwise nullptr. Returns an error if another topic has one of the ids.
  absl::StatusOr<const Topic*> FindEarlierCreation(const std::string& name, IdRange ids) const {
    const TopicMap& topics = image_.topics_including_deleted();
    const auto found = topics.lower_bound(ids.first);
    const Topic* holder = found == topics.upper_bound(ids.last) ? nullptr : &*found->second;
    if (holder != nullptr && !holder->deletion && holder->name != name) {
      return MakeError(v1::INVALID_REQUEST, "the requested id of topic ", name,
                       " belongs to another topic; generate another one");
    }
    if (image_.purged_topics().ContainsAny(ids.first, ids.last) ||
        (holder != nullptr && holder->deletion)) {
      return MakeError(
          v1::TOPIC_DELETED, "the requested id of topic ", name,
          " belongs to a deleted topic. To create the topic again, generate another id");
    }
    return request_.validate_only() ? nullptr : holder;
  }

  static void Describe(const Topic& topic, v1::CreateTopicResult& result) {
    result.set_topic_id(topic.id.ToBytes());
    result.set_partitions(static_cast<int32_t>(topic.partitions.size()));
    result.set_replication_factor(static_cast<int32_t>(topic.partitions.front().replicas.size()));
  }

  absl::Status CheckName(const std::string& name) const {
    RETURN_IF_ERROR(CheckTopicName(name));
    // A colliding name would keep the cluster from creating its own topic later.
    if (requester_ == Requester::kUser && IsReservedTopicName(name)) {
      return MakeError(v1::INVALID_TOPIC, "topic name ", name,
                       " is reserved for one of the cluster's own "
                       "topics; choose another name");
    }
    if (times_named_.at(name) > 1) {
      return MakeError(v1::INVALID_REQUEST, "the request contains topic ", name, " more than once");
    }
    const Topic* existing = image_.FindColliding(name);
    if (existing != nullptr && existing->name == name) {
      return MakeError(v1::TOPIC_ALREADY_EXISTS, "topic ", name, " exists already");
    }
    const auto earlier = canonical_names_.find(CanonicalTopicName(name));
    if (existing != nullptr || earlier != canonical_names_.end()) {
      return MakeError(
          v1::INVALID_TOPIC, "topic name ", name, " collides with topic ",
          existing != nullptr ? existing->name : earlier->second,
          existing != nullptr ? "" : " of the same request",
          ": names that differ only in '.' and '_' are not allowed. Choose another name");
    }
    return absl::OkStatus();
  }

  absl::Status CheckPartitionCount(int64_t partitions) const {
    if (partitions < 1 || partitions > kMaxPartitionsPerRequest) {
      return MakeError(v1::INVALID_PARTITIONS, partitions,
                       " is not a valid number of partitions; a topic can be created "
                       "with 1 to ",
                       kMaxPartitionsPerRequest);
    }
    const size_t count = static_cast<size_t>(partitions);
    if (partitions_ + count > static_cast<size_t>(kMaxPartitionsPerRequest)) {
      return MakeError(v1::INVALID_PARTITIONS, "the topics of this request have more than ",
                       kMaxPartitionsPerRequest,
                       " partitions in total; create this topic in another request");
    }
    return CheckRoomForPartitions(image_, partitions_ + count);
  }

  absl::StatusOr<Assignments> Place(const v1::NewTopic& topic) {
    const ConfigMap& cluster = image_.ClusterConfigs();
    const int32_t partitions = topic.has_partitions()
                                   ? topic.partitions()
                                   : DefaultPartitionsOf(cluster).value_or(kDefaultPartitions);
    RETURN_IF_ERROR(CheckPartitionCount(partitions));
    // Brokers that are down count, too. Otherwise the topic would have too few replicas for good.
    const size_t registered = placement_.registered_count();
    const std::optional<int32_t> of_cluster =
        IsInternalTopicName(topic.name()) ? std::nullopt : DefaultReplicasOf(cluster);
    const int32_t replicas = topic.has_replication_factor()
                                 ? topic.replication_factor()
                                 : of_cluster.value_or(static_cast<int32_t>(
                                       std::min<size_t>(kDefaultReplicationFactor, registered)));
    if (placement_.broker_count() == 0) {
      return MakeError(v1::INVALID_REPLICATION_FACTOR, "no broker is active; start one and retry");
    }
    if (replicas < 1 || static_cast<size_t>(replicas) > registered) {
      return MakeError(
          v1::INVALID_REPLICATION_FACTOR,
          topic.has_replication_factor() ? "replication factor "
                                         : "the cluster's default.replication.factor ",
          replicas, " must be between 1 and ", registered, ", the number of registered brokers",
          image_.brokers().size() > registered ? " that are not being decommissioned" : "",
          ". Request fewer replicas or start more brokers");
    }
    return placement_.Place(static_cast<size_t>(partitions), static_cast<size_t>(replicas),
                            random_);
  }

  absl::StatusOr<Assignments> ReadAssignments(const v1::NewTopic& topic) const {
    if (topic.has_partitions() || topic.has_replication_factor()) {
      return MakeError(v1::INVALID_REQUEST, "topic ", topic.name(),
                       " has both assignments and counts; omit the counts");
    }
    RETURN_IF_ERROR(CheckPartitionCount(topic.assignments_size()));
    Assignments assignments;
    const auto replicas = static_cast<size_t>(topic.assignments(0).broker_ids_size());
    for (const v1::ReplicaAssignment& given : topic.assignments()) {
      ASSIGN_OR_RETURN(auto brokers, ReadAssignment(image_, given, assignments.size(), replicas));
      assignments.push_back(std::move(brokers));
    }
    return assignments;
  }

  absl::StatusOr<TopicId> AddRecords(const v1::NewTopic& topic, TopicId id,
                                     const ConfigMap& configs, const Assignments& assignments) {
    const std::string& name = topic.name();
    v1::MetadataBatch records;
    records.add_records()->mutable_topic()->set_name(name);
    records.mutable_records(0)->mutable_topic()->set_topic_id(id.ToBytes());
    for (auto& record : ConfigRecords(v1::CONFIG_RESOURCE_TOPIC, id.ToString(), {}, configs))
      *records.add_records() = std::move(record);
    const ConfigMap in_effect = WithDefaults(configs, image_.DefaultsOfTopic(name));
    for (size_t i = 0; i < assignments.size(); ++i) {
      *records.add_records()->mutable_partition() =
          ToRecord({id, PartitionIndex(static_cast<int32_t>(i))},
                   NewPartition(image_, reports_, assignments[i], !topic.assignments().empty(),
                                in_effect, directories_));
    }
    const size_t bytes = records.ByteSizeLong();
    if (bytes_ + bytes > kMaxCreationBytes) {
      return MakeError(v1::INVALID_REQUEST, "the records of this request's topics take more than ",
                       kMaxCreationBytes, " bytes; send topic ", name,
                       " in another request, or with fewer replicas");
    }
    bytes_ += bytes;
    batch_.MergeFrom(records);
    return id;
  }

  const MetadataImage& image_;
  const ReplicaReports& reports_;
  const v1::CreateTopicsRequest& request_;
  const Requester requester_;
  Random& random_;
  DirectoryChooser directories_;
  Placement placement_;
  BackupRoom backup_room_{image_};
  std::map<std::string, int> times_named_;
  std::map<std::string, int> times_identified_;

  // The following members describe the topics that this request has created so far.
  v1::MetadataBatch batch_;
  size_t bytes_ = 0;
  size_t partitions_ = 0;
  // The names of these topics by their canonical names.
  std::map<std::string, std::string> canonical_names_;
};

}  // namespace

Change<v1::CreateTopicsResponse> CreateTopics(const MetadataImage& image,
                                              const ReplicaReports& reports,
                                              const v1::CreateTopicsRequest& request,
                                              Requester requester, Random& random, Now now) {
  Change<v1::CreateTopicsResponse> change;
  TopicCreation creation(image, reports, request, requester, random);
  for (const v1::NewTopic& topic : request.topics()) {
    *change.response.add_topics() = creation.Create(topic);
  }
  for (const auto& [key, value] : TopicDefaultsOf(image.ClusterConfigs()))
    (*change.response.mutable_topic_defaults())[key] = value;
  change.response.set_default_replication_factor(
      DefaultReplicasOf(image.ClusterConfigs()).value_or(0));
  v1::MetadataBatch batch = creation.TakeBatch();
  if (request.validate_only() || batch.records().empty()) return change;
  batch.set_appended_unix_ms(now.wall.unix_millis());
  change.batches.push_back(std::move(batch));
  return change;
}

}  // namespace conclave::controller
