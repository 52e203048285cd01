#include "broker/group/record_encoding.h"

#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"

namespace conclave::group {
namespace {

constexpr uint32_t kVersion = 1;

}  // namespace

absl::Status DamagedRecord(std::string why) {
  return MakeError(v1::CORRUPT_MESSAGE,
                   "a record in __consumer_offsets is damaged: ", std::move(why));
}

absl::Status WrittenByNewerVersion(const std::string& what) {
  return MakeError(v1::UNSUPPORTED_VERSION, "__consumer_offsets contains ", what,
                   ", which this version does not support. A newer version has "
                   "written it; upgrade this broker");
}

v1::GroupRecordKey MemberKey(v1::GroupMemberKey* (v1::GroupRecordKey::*kind)(),
                             const std::string& group, const std::string& member) {
  v1::GroupRecordKey key;
  (key.*kind)()->set_group(group);
  (key.*kind)()->set_member_id(member);
  return key;
}

v1::GroupOffsetKey OffsetKey(const std::string& group, const PartitionId& partition) {
  v1::GroupOffsetKey key;
  key.set_group(group);
  key.set_topic_id(partition.topic.ToBytes());
  key.set_partition(partition.index.value());
  return key;
}

GroupRecord MakeRecord(std::string key, v1::GroupRecordValue value) {
  value.set_version(kVersion);
  return {std::move(key), value.SerializeAsString()};
}

absl::StatusOr<v1::GroupRecordValue> ParseValue(std::string_view bytes,
                                                v1::GroupRecordValue::ValueCase kind) {
  v1::GroupRecordValue value;
  if (!value.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return DamagedRecord("its value is invalid");
  }
  if (value.version() > kVersion) {
    return WrittenByNewerVersion(absl::StrCat("a value of version ", value.version()));
  }
  RETURN_IF_ERROR(CheckKnown(value));
  if (value.version() == 0 || value.value_case() != kind) {
    return DamagedRecord("its value does not match the kind of its key");
  }
  return value;
}

absl::StatusOr<TopicId> ParseTopicId(const std::string& bytes) {
  const auto id = TopicId::FromBytes(bytes);
  if (!id || id->IsNone()) return DamagedRecord("a topic id is invalid");
  return *id;
}

v1::GroupTargetValue TargetToProto(const PartitionSet& target) {
  v1::GroupTargetValue value;
  v1::GroupTargetTopic* topic = nullptr;
  std::string id;
  // The partitions are sorted by topic.
  for (const PartitionId& partition : target) {
    if (std::string bytes = partition.topic.ToBytes(); topic == nullptr || bytes != id) {
      topic = value.add_topics();
      topic->set_topic_id(bytes);
      id = std::move(bytes);
    }
    topic->add_partitions(partition.index.value());
  }
  return value;
}

absl::StatusOr<PartitionSet> TargetFromProto(const v1::GroupTargetValue& value) {
  PartitionSet target;
  for (const v1::GroupTargetTopic& topic : value.topics()) {
    ASSIGN_OR_RETURN(const auto id, ParseTopicId(topic.topic_id()));
    for (const int32_t partition : topic.partitions()) {
      target.insert({id, PartitionIndex(partition)});
    }
  }
  return target;
}

}  // namespace conclave::group
