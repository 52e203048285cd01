#include "broker/group/share/share_checks.h"

#include "broker/group/image.h"
#include "broker/group/names.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/release.h"

namespace conclave::group {

absl::Status CheckIsNoShareGroup(const GroupRuntime& runtime, const std::string& name,
                                 v1::ErrorCode wrong_type) {
  if (runtime.speculative().FindShareGroup(name) == nullptr) return absl::OkStatus();
  return MakeError(wrong_type, "group ", name,
                   " is a share group, not a consumer group. Choose "
                   "another name, or delete the group first");
}

absl::Status CheckShareGroupExists(const GroupRuntime& runtime, const std::string& name) {
  if (runtime.speculative().FindShareGroup(name) != nullptr) return absl::OkStatus();
  return MakeError(v1::GROUP_ID_NOT_FOUND, "there is no share group ", name,
                   "; 'conclave group list' shows all groups");
}

absl::Status AdmitShareGroup(const GroupRuntime& runtime, const MemberLookup& members,
                             const std::string& name, v1::ErrorCode wrong_type) {
  const GroupImage& image = runtime.speculative();
  if (image.FindShareGroup(name) != nullptr) return absl::OkStatus();
  RETURN_IF_ERROR(CheckGroupId(name));
  if (const FeatureLevel level = runtime.config().feature_level(); level < kShareLevel) {
    return MakeError(v1::UNSUPPORTED_VERSION, "share groups need feature level ", kShareLevel,
                     ", but the cluster has level ", level,
                     ". Upgrade all nodes, and run 'conclave cluster upgrade'");
  }
  if (image.Find(name) != nullptr || members.Count(name) > 0) {
    return MakeError(wrong_type, "group ", name,
                     " is a consumer group, not a share group. Choose "
                     "another name, or delete the group first");
  }
  return absl::OkStatus();
}

absl::Status CheckPartitionExists(const TopicView& topics, const PartitionId& id) {
  const TopicView::Named* topic = topics.Find(id.topic);
  if (topic != nullptr && id.index.value() >= 0 && id.index.value() < topic->partitions)
    return absl::OkStatus();
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "partition ", id.index.value(), " of topic ",
                   topic == nullptr ? id.topic.ToString() : topic->name,
                   " does not exist, or the coordinator does not know it yet");
}

}  // namespace conclave::group
