#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_TOPIC_PERMISSION_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_TOPIC_PERMISSION_H_

#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"

namespace conclave::security {

// Checks a permission for the topic that a request names by its name, by its id, or by both.
// `check` takes a name. The id of an unknown or deleted topic passes, because it stands for no
// topic. The denial of an id does not reveal the name of its topic.
template <class Check>
absl::Status CheckNamedTopic(const MetadataImage& image, const std::string& name,
                             const std::string& topic_id, Check check) {
  if (!name.empty()) {
    if (absl::Status allowed = check(name); !allowed.ok()) return allowed;
  }
  const auto id = TopicId::FromBytes(topic_id);
  const Topic* topic = id ? image.FindTopicById(*id) : nullptr;
  if (topic == nullptr || topic->name == name) return absl::OkStatus();
  const absl::Status allowed = check(topic->name);
  if (ErrorCodeOf(allowed) != v1::TOPIC_AUTHORIZATION_FAILED) return allowed;
  return MakeError(v1::TOPIC_AUTHORIZATION_FAILED,
                   "the user lacks a permission on the topic with the id ", id->ToString(),
                   "; the audit log of the node says which");
}

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_TOPIC_PERMISSION_H_
