#include "broker/server/transaction/transaction_permissions.h"

#include <string>

#include "broker/group/names.h"
#include "broker/server/services/partition_lookup.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/topic_name.h"
#include "common/security/access/denied_items.h"
#include "common/security/access/topic_permission.h"

namespace conclave::broker {
namespace {

absl::StatusOr<PartitionId> ResolveWritable(const v1::TransactionPartition& asked,
                                            const MetadataImage& image, Permissions& permissions) {
  RETURN_IF_ERROR(security::CheckNamedTopic(
      image, asked.topic(), asked.topic_id(), [&](const std::string& topic) {
        return permissions.Check(v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TOPIC, topic);
      }));
  ASSIGN_OR_RETURN(const PartitionId id,
                   ResolvePartition(image, {asked.topic(), asked.topic_id(), asked.partition()}));
  const std::string& name = image.FindTopicIncludingDeleted(id.topic)->name;
  RETURN_IF_ERROR(image.links().CheckNotLinked(id.topic, name));
  if (!IsInternalTopicName(name)) return id;
  return MakeError(v1::TOPIC_AUTHORIZATION_FAILED, "only the brokers write to topic \"", name,
                   "\"");
}

}  // namespace

absl::StatusOr<v1::VerifyTransactionRequest> ResolveAddition(
    const v1::AddToTransactionRequest& request, const MetadataImage& image,
    Permissions& permissions, v1::AddToTransactionResponse& refused) {
  if (request.partitions().empty() && request.groups().empty())
    return MakeError(v1::INVALID_REQUEST, "name at least one partition or group");
  v1::VerifyTransactionRequest verify;
  for (const std::string& group : request.groups()) {
    RETURN_IF_ERROR(permissions.Check(v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_GROUP, group));
    RETURN_IF_ERROR(group::CheckGroupId(group));
    verify.add_groups(group);
  }
  for (const v1::TransactionPartition& asked : request.partitions()) {
    const auto id = ResolveWritable(asked, image, permissions);
    *(*refused.add_partitions() = asked).mutable_error() = ErrorFromStatus(id.status());
    if (!id.ok()) continue;
    v1::TransactionPartition& partition = *verify.add_partitions();
    partition.set_topic_id(id->topic.ToBytes());
    partition.set_partition(id->index.value());
  }
  if (verify.partitions_size() == request.partitions_size()) refused.Clear();
  verify.set_transactional_id(request.transactional_id());
  verify.set_producer_id(request.producer_id());
  verify.set_producer_epoch(request.producer_epoch());
  verify.set_adds(true);
  verify.set_metadata_index(static_cast<int64_t>(image.position().index.value()));
  return verify;
}

void NameAndHide(v1::TransactionDescription& description, const MetadataImage& image,
                 Permissions& permissions) {
  bool has_hidden = false;
  const auto hides = [&](v1::ResourceType type, const std::string& name) {
    const bool is_hidden = !permissions.Allows(v1::ACL_OPERATION_DESCRIBE, type, name);
    has_hidden = has_hidden || is_hidden;
    return is_hidden;
  };
  security::EraseIf(*description.mutable_partitions(), [&](v1::TransactionPartition& partition) {
    const Topic* topic = image.FindTopicById(*TopicId::FromBytes(partition.topic_id()));
    if (topic != nullptr) partition.set_topic(topic->name);
    has_hidden = has_hidden || topic == nullptr;
    return topic == nullptr || hides(v1::RESOURCE_TYPE_TOPIC, topic->name);
  });
  security::EraseIf(*description.mutable_groups(), [&](const std::string& group) {
    return hides(v1::RESOURCE_TYPE_GROUP, group);
  });
  // The error names a partition or a group.
  if (has_hidden) description.clear_marker_error();
}

}  // namespace conclave::broker
