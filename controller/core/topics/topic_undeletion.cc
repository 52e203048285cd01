#include "controller/core/topics/topic_undeletion.h"

#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/leadership/leadership_plan.h"

namespace conclave::controller {
namespace {

absl::Status NothingToUndelete(const MetadataImage& image, const std::string& name) {
  const char* const why =
      image.feature_level() < kUndeleteLevel
          ? "The cluster keeps deleted topics only after 'conclave cluster upgrade'"
          : "It was never deleted, or it has been purged; the log of the active controller then "
            "says why. 'conclave topic list --deleted' shows "
            "the topics that can be undeleted";
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "there is no deleted topic ", name, ". ", why);
}

// Returns the deleted topic that the request names. If the request is a repetition, the topic is
// visible already.
absl::StatusOr<const Topic*> FindTopicToUndelete(const MetadataImage& image,
                                                 const v1::UndeleteTopicRequest& request,
                                                 const std::string& new_name) {
  const std::string& name = request.name();
  if (!request.topic_id().empty()) {
    const Topic* topic =
        image.FindTopicIncludingDeleted(TopicId::FromBytes(request.topic_id()).value_or(TopicId()));
    if (topic != nullptr &&
        (topic->deletion ? topic->deletion->name == name : topic->name == new_name))
      return topic;
    return NothingToUndelete(image, name + " with this id");
  }
  const std::vector<TopicId> ids = DeletedTopicsByName(image)[name];
  if (ids.empty()) return NothingToUndelete(image, name);
  if (ids.size() == 1) return image.FindTopicIncludingDeleted(ids.front());
  return MakeError(v1::INVALID_REQUEST, ids.size(), " deleted topics had the name ", name,
                   ". Choose one with --id; 'conclave topic list --deleted' shows their ids");
}

absl::Status CheckNameIsFree(const MetadataImage& image, const std::string& name) {
  if (IsReservedTopicName(name)) {
    return MakeError(
        v1::INVALID_TOPIC, "topic name ", name,
        " is reserved for one of the cluster's own topics; choose another name with --as");
  }
  const Topic* other = image.FindColliding(name);
  if (other == nullptr) return absl::OkStatus();
  return MakeError(v1::TOPIC_ALREADY_EXISTS, "the name ", name,
                   " is not free, because another topic has the name ", other->name,
                   " now. Choose a free name with --as NEW");
}

absl::Status LossNotAllowed(const std::string& name, const std::string& loss) {
  return WithCause(MakeError(v1::POLICY_VIOLATION, "topic ", name, " was not undeleted: ", loss,
                             ". Bring the missing brokers or disks back, and try again. To "
                             "undelete the topic as it is, add --allow-loss"),
                   v1::Error::LOSS_NOT_ALLOWED);
}

}  // namespace

absl::StatusOr<Change<v1::UndeleteTopicResponse>> UndeleteTopic(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::UndeleteTopicRequest& request, Now now) {
  const std::string& name = request.new_name().empty() ? request.name() : request.new_name();
  RETURN_IF_ERROR(CheckTopicName(request.name()));
  RETURN_IF_ERROR(CheckTopicName(name));
  ASSIGN_OR_RETURN(const Topic* const topic, FindTopicToUndelete(image, request, name));
  Change<v1::UndeleteTopicResponse> change;
  change.response.set_name(name);
  change.response.set_topic_id(topic->id.ToBytes());
  change.response.set_partitions(static_cast<int32_t>(topic->partitions.size()));
  change.response.set_possible_loss(DescribePossibleLoss(*topic));
  if (!topic->deletion) return change;
  RETURN_IF_ERROR(CheckNameIsFree(image, name));
  if (!request.allow_loss() && !change.response.possible_loss().empty())
    return LossNotAllowed(request.name(), change.response.possible_loss());

  BatchBuilder builder(now.wall);
  // Unclean elections were suspended while the topic was deleted, so they happen now. Elections of
  // the longest log follow with the next heartbeats.
  LeadershipPlan plan(image, reports);
  if (IsUncleanElectionEnabled(topic->configs)) plan.AllowUncleanElection(topic->id);
  if (image.feature_level() >= kUndeleteEpochLevel) plan.BeginUndeleteEpoch(topic->id);
  plan.AddRecords(builder);
  // The records may fill several batches. Clients must see the topic only after the last one.
  v1::MetadataRecord record;
  record.mutable_topic_change()->set_topic_id(topic->id.ToBytes());
  record.mutable_topic_change()->set_name(name);
  builder.Add(std::move(record));
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
