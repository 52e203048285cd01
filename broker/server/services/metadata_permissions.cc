#include "broker/server/services/metadata_permissions.h"

#include <string>

#include "common/base/error/error.h"
#include "common/security/access/denied_items.h"
#include "common/security/access/topic_permission.h"

namespace conclave::broker {

void HideTopics(const MetadataImage& image, const v1::GetMetadataRequest& request,
                bool creates_unknown, Permissions& permissions, v1::GetMetadataResponse& response) {
  const auto check = [&](const std::string& name) { return permissions.CheckItem(name); };
  const int first_id = response.topics_size() - request.topic_ids_size();
  int index = 0;
  security::EraseIf(*response.mutable_topics(), [&](v1::TopicMetadata& topic) {
    const bool is_by_id = index++ >= first_id;
    if (request.all_topics() && !is_by_id) {
      return !permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, topic.name());
    }
    absl::Status allowed = is_by_id ? security::CheckNamedTopic(image, "", topic.topic_id(), check)
                                    : check(topic.name());
    if (allowed.ok() && creates_unknown && topic.error().code() == v1::UNKNOWN_TOPIC_OR_PARTITION) {
      allowed = permissions.Check(v1::ACL_OPERATION_CREATE, v1::RESOURCE_TYPE_TOPIC, topic.name());
    }
    if (allowed.ok()) return false;
    (is_by_id ? topic.mutable_name() : topic.mutable_topic_id())->clear();
    topic.clear_partitions();
    *topic.mutable_error() = ErrorFromStatus(allowed);
    return false;
  });
}

}  // namespace conclave::broker
