#include "controller/core/topics/topic_deletion.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/deleted_topic_policy.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/base/unknown_topic.h"
#include "controller/core/topics/topic_purge.h"

namespace conclave::controller {
namespace {

// Deletes the topics of one request, one after another.
class TopicDeleter {
 public:
  TopicDeleter(const MetadataImage& image, const ReplicaReports& reports,
               const v1::DeleteTopicsRequest& request, Requester requester, Now now)
      : image_(image),
        reports_(reports),
        request_(request),
        requester_(requester),
        policy_(DeletedTopicPolicy::Of(image.ClusterConfigs())),
        now_(now),
        builder_(now.wall) {
    if (request.purge()) deleted_by_name_ = DeletedTopicsByName(image);
  }

  // Deletes the topic at position `number` in the request.
  absl::Status Delete(int number, v1::DeleteTopicResult& result) {
    const std::string& name = request_.names(number);
    ASSIGN_OR_RETURN(const TopicId id, Find(number));
    RETURN_IF_ERROR(Check(name, id));
    handled_.insert(id);
    result.set_topic_id(id.ToBytes());
    if (const Topic* topic = image_.FindTopicIncludingDeleted(id)) AddRecord(*topic, result);
    return absl::OkStatus();
  }

  Batches TakeBatches() { return builder_.Take(); }

 private:
  // A topic that the request names by its id may have been deleted or purged already.
  absl::StatusOr<TopicId> Find(int number) const {
    const std::string& name = request_.names(number);
    if (!request_.topic_ids().empty() && request_.topic_ids_size() != request_.names_size()) {
      return MakeError(v1::INVALID_REQUEST, "the request has ", request_.names_size(),
                       " names and ", request_.topic_ids_size(),
                       " ids; give none, or one for each");
    }
    if (request_.topic_ids().empty() || request_.topic_ids(number).empty()) return FindByName(name);
    const auto id = TopicId::FromBytes(request_.topic_ids(number));
    if (id && image_.purged_topics().Contains(*id)) return *id;
    const Topic* topic = id ? image_.FindTopicIncludingDeleted(*id) : nullptr;
    // The permission of the client was checked for the name.
    if (topic == nullptr || (topic->deletion ? topic->deletion->name : topic->name) != name)
      return UnknownTopic(name);
    return *id;
  }

  absl::StatusOr<TopicId> FindByName(const std::string& name) const {
    const Topic* topic = image_.FindTopic(name);
    const auto deleted = deleted_by_name_.find(name);
    if (deleted == deleted_by_name_.end()) {
      if (topic == nullptr) return UnknownTopic(name);
      return topic->id;
    }
    if (topic == nullptr && deleted->second.size() == 1) return deleted->second.front();
    if (topic == nullptr) {
      return MakeError(v1::INVALID_REQUEST, deleted->second.size(), " deleted topics had the name ",
                       name,
                       ". Nothing was purged. Choose one with --id; 'conclave topic "
                       "list --deleted' shows their ids");
    }
    return MakeError(
        v1::INVALID_REQUEST, "both an existing and a deleted topic have the name ", name,
        ". Nothing was purged. Choose one with --id: the existing topic has the id ",
        topic->id.ToString(), ", and 'conclave topic list --deleted' shows the others");
  }

  absl::Status Check(const std::string& name, TopicId id) const {
    if (requester_ == Requester::kUser && IsInternalTopicName(name)) {
      return MakeError(v1::INVALID_TOPIC, "topic ", name,
                       " belongs to the cluster and cannot be deleted");
    }
    if (handled_.contains(id)) {
      return MakeError(v1::INVALID_REQUEST, "the request contains topic ", name, " more than once");
    }
    const Topic* topic = image_.FindTopicById(id);
    if (topic == nullptr || !IsProtectedFromDeletion(topic->configs)) return absl::OkStatus();
    return MakeError(v1::POLICY_VIOLATION, "topic ", name,
                     " is protected against deletion. If you want to delete it, "
                     "first run 'conclave topic alter ",
                     name, " --set ", kDeletionProtection, "=false'");
  }

  // Returns why the cluster cannot keep the topic for an undelete; empty if it can.
  std::string WhyNotKept(const Topic& topic) const {
    if (IsInternalTopicName(topic.name)) return "it is an internal topic";
    if (image_.feature_level() < kUndeleteLevel) {
      return absl::StrCat("undelete needs feature level ", kUndeleteLevel,
                          ", but the cluster has level ", image_.feature_level());
    }
    if (policy_.retention == Duration()) return absl::StrCat(kDeletedTopicRetentionKey, " is 0");
    const auto broker = FindBrokerNeedingRoom(image_, topic, reports_);
    if (!broker) return "";
    return absl::StrCat("a disk of broker ", broker->value(), " needs the room; see ",
                        kDeletedTopicFreeBytesKey);
  }

  void AddRecord(const Topic& topic, v1::DeleteTopicResult& result) {
    if (!request_.purge() && !topic.deletion) result.set_why_purged(WhyNotKept(topic));
    if (request_.purge() || !result.why_purged().empty()) {
      const bool can_store_reason = image_.feature_level() >= kUndeleteLevel;
      return builder_.Add(PurgeRecord(topic.id, can_store_reason ? result.why_purged() : ""));
    }
    result.set_undeletable_for_ms(policy_.retention.milliseconds());
    if (topic.deletion) return;
    v1::MetadataRecord record;
    record.mutable_topic_change()->set_topic_id(topic.id.ToBytes());
    record.mutable_topic_change()->set_name(topic.name);
    record.mutable_topic_change()->set_deleted_unix_ms(now_.wall.unix_millis());
    builder_.Add(std::move(record));
  }

  const MetadataImage& image_;
  const ReplicaReports& reports_;
  const v1::DeleteTopicsRequest& request_;
  const Requester requester_;
  const DeletedTopicPolicy policy_;
  const Now now_;
  // This map is filled only if the request has the field `purge`.
  std::map<std::string, std::vector<TopicId>> deleted_by_name_;
  std::set<TopicId> handled_;
  BatchBuilder builder_;
};

}  // namespace

Change<v1::DeleteTopicsResponse> DeleteTopics(const MetadataImage& image,
                                              const ReplicaReports& reports,
                                              const v1::DeleteTopicsRequest& request,
                                              Requester requester, Now now) {
  Change<v1::DeleteTopicsResponse> change;
  TopicDeleter deleter(image, reports, request, requester, now);
  for (int i = 0; i < request.names_size(); ++i) {
    v1::DeleteTopicResult& result = *change.response.add_topics();
    result.set_name(request.names(i));
    const absl::Status deleted = deleter.Delete(i, result);
    if (!deleted.ok()) *result.mutable_error() = ErrorFromStatus(deleted);
  }
  change.batches = deleter.TakeBatches();
  return change;
}

}  // namespace conclave::controller
