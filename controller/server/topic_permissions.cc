#include "controller/server/topic_permissions.h"

#include <optional>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/security/access/denied_items.h"
#include "common/security/access/topic_permission.h"

namespace conclave::controller {
namespace {

template <class Result>
std::optional<Result> DeniedResult(const std::string& name, const absl::Status& allowed) {
  if (allowed.ok()) return std::nullopt;
  Result result;
  result.set_name(name);
  *result.mutable_error() = ErrorFromStatus(allowed);
  return result;
}

void HideParts(Permissions& permissions, v1::TopicDescription& topic) {
  const std::string name = topic.name();
  const bool sees_configs =
      permissions.Allows(v1::ACL_OPERATION_DESCRIBE_CONFIGS, v1::RESOURCE_TYPE_TOPIC, name);
  if (sees_configs && topic.has_error()) *topic.mutable_configs_error() = topic.error();
  if (!sees_configs) {
    topic.clear_configs();
    topic.clear_source_cluster_id();
    *topic.mutable_configs_error() =
        ErrorFromStatus(MakeError(v1::TOPIC_AUTHORIZATION_FAILED,
                                  "the user lacks the permission describe-configs on this topic"));
  }
  // A client that may read the settings has probably asked only for them, so the audit log gets no
  // denial.
  if (sees_configs && permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, name))
    return;
  const absl::Status allowed =
      sees_configs ? MakeError(v1::TOPIC_AUTHORIZATION_FAILED,
                               "the user lacks the permission describe on this topic")
                   : permissions.CheckItem(name);
  if (allowed.ok()) return;
  topic.clear_topic_id();
  topic.clear_partitions();
  *topic.mutable_error() = ErrorFromStatus(allowed);
}

}  // namespace

Screened<v1::CreateTopicsResponse> ScreenTopics(const MetadataImage&, Permissions& permissions,
                                                v1::CreateTopicsRequest& request) {
  const security::DeniedItems<v1::CreateTopicResult> denied(
      *request.mutable_topics(), [&](const v1::NewTopic& topic, int) {
        return DeniedResult<v1::CreateTopicResult>(topic.name(),
                                                   permissions.CheckItem(topic.name()));
      });
  return {denied.are_all(), [denied](v1::CreateTopicsResponse& response) {
            denied.InsertInto(*response.mutable_topics());
          }};
}

Screened<v1::DeleteTopicsResponse> ScreenTopics(const MetadataImage& image,
                                                Permissions& permissions,
                                                v1::DeleteTopicsRequest& request) {
  const bool has_ids = request.topic_ids_size() == request.names_size();
  const security::DeniedItems<v1::DeleteTopicResult> denied(
      *request.mutable_names(), [&](const std::string& name, int index) {
        const auto check = [&](const std::string& topic) { return permissions.CheckItem(topic); };
        return DeniedResult<v1::DeleteTopicResult>(
            name,
            security::CheckNamedTopic(image, name, has_ids ? request.topic_ids(index) : "", check));
      });
  // Lists of different lengths are an error. Removing the denied topics must not hide that error.
  if (!has_ids && !request.topic_ids().empty()) {
    while (request.topic_ids_size() <= request.names_size()) request.add_topic_ids();
  }
  if (has_ids) denied.RemoveFrom(*request.mutable_topic_ids());
  return {denied.are_all(), [denied](v1::DeleteTopicsResponse& response) {
            denied.InsertInto(*response.mutable_topics());
          }};
}

void HideTopics(Permissions& permissions, const v1::DescribeTopicsRequest& request,
                v1::DescribeTopicsResponse& response) {
  if (request.names().empty()) {
    security::EraseIf(*response.mutable_topics(), [&](const v1::TopicDescription& topic) {
      return !permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, topic.name());
    });
  }
  for (v1::TopicDescription& topic : *response.mutable_topics()) HideParts(permissions, topic);
}

void HideTopics(Permissions& permissions, const v1::ListDeletedTopicsRequest&,
                v1::ListDeletedTopicsResponse& response) {
  security::EraseIf(*response.mutable_topics(), [&](const v1::DeletedTopic& topic) {
    return !permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, topic.name());
  });
}

void HideNamedTopics(Permissions& permissions, v1::AlterConfigsResponse& response) {
  constexpr int kMaxListed = 1000;
  auto& deletions = *response.mutable_deletions();
  const int count = deletions.size();
  security::EraseIf(deletions, [&](const v1::AddedDeletion& deletion) {
    return !permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC,
                               deletion.topic());
  });
  if (deletions.size() > kMaxListed)
    deletions.DeleteSubrange(kMaxListed, deletions.size() - kMaxListed);
  response.set_unlisted_deletions(count - deletions.size());
}

}  // namespace conclave::controller
