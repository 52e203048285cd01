#include "tools/cli/records/group_record_text.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include "absl/strings/escaping.h"
#include "common/base/protobuf/printing.h"
#include "conclave/internal/group_records.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/records/record_text.h"

namespace conclave::tools {
namespace {

using Document = nlohmann::ordered_json;

std::optional<Document> KeyToJson(const v1::GroupRecordKey& key) {
  const auto of_member = [](const char* kind, const v1::GroupMemberKey& member) {
    return Document{{"kind", kind}, {"group", member.group()}, {"member_id", member.member_id()}};
  };
  const auto of_partition = [](const char* kind, const v1::GroupOffsetKey& offset,
                               const Document& more = Document::object()) {
    Document json{{"kind", kind},
                  {"group", offset.group()},
                  {"topic_id", IdText(offset.topic_id())},
                  {"partition", offset.partition()}};
    json.update(more);
    return json;
  };
  switch (key.key_case()) {
    case v1::GroupRecordKey::kGroup:
      return Document{{"kind", "group"}, {"group", key.group().group()}};
    case v1::GroupRecordKey::kClassic:
      return Document{{"kind", "classic"}, {"group", key.classic().group()}};
    case v1::GroupRecordKey::kMember:
      return of_member("member", key.member());
    case v1::GroupRecordKey::kTarget:
      return of_member("target", key.target());
    case v1::GroupRecordKey::kHolding:
      return of_member("holding", key.holding());
    case v1::GroupRecordKey::kOffset:
      return of_partition("offset", key.offset());
    case v1::GroupRecordKey::kPending:
      return of_partition("pending_offset", key.pending().offset(),
                          {{"producer_id", std::to_string(key.pending().producer_id())}});
    case v1::GroupRecordKey::kShareGroup:
      return Document{{"kind", "share_group"}, {"group", key.share_group().group()}};
    case v1::GroupRecordKey::kShareMember:
      return of_member("share_member", key.share_member());
    case v1::GroupRecordKey::kShareAssignment:
      return of_member("share_assignment", key.share_assignment());
    case v1::GroupRecordKey::kShareProgress:
      return of_partition("share_progress", key.share_progress());
    case v1::GroupRecordKey::kSharePage:
      return of_partition("share_page", key.share_page().partition(),
                          {{"slot", key.share_page().slot()}});
    case v1::GroupRecordKey::KEY_NOT_SET:
      break;
  }
  return std::nullopt;
}

template <class Protocols>
Document ProtocolsToJson(const Protocols& stored) {
  Document protocols = Document::array();
  for (const auto& protocol : stored) {
    protocols.push_back(
        {{"name", protocol.name()}, {"metadata_base64", absl::Base64Escape(protocol.metadata())}});
  }
  return protocols;
}

Document ToJson(const v1::GroupMemberValue& member) {
  Document topics = Document::array();
  for (const std::string& topic : member.topics()) topics.push_back(topic);
  Document out = {{"instance_id", member.instance_id()},
                  {"client_id", member.client_id()},
                  {"topics", topics},
                  {"assignor", member.assignor()},
                  {"rebalance_timeout_ms", member.rebalance_timeout_ms()},
                  {"session_timeout_ms", member.session_timeout_ms()},
                  {"topic_pattern", member.topic_pattern()},
                  {"client_host", member.client_host()},
                  {"rack_id", member.rack_id()},
                  {"polls", member.polls()}};
  if (member.has_classic()) {
    out["classic"] = {{"generation", member.classic().generation()},
                      {"protocols", ProtocolsToJson(member.classic().protocols())}};
  }
  return out;
}

Document ToJson(const v1::ClassicMemberValue& member) {
  Document out = {{"member_id", member.member_id()},
                  {"instance_id", member.instance_id()},
                  {"client_id", member.client_id()},
                  {"client_host", member.client_host()},
                  {"rebalance_timeout_ms", member.rebalance_timeout_ms()},
                  {"session_timeout_ms", member.session_timeout_ms()},
                  {"protocols", ProtocolsToJson(member.protocols())},
                  {"assignment_base64", absl::Base64Escape(member.assignment())}};
  if (member.has_own_generation()) out["own_generation"] = member.own_generation();
  return out;
}

Document ToJson(const v1::ClassicGenerationValue& generation) {
  Document members = Document::array();
  for (const v1::ClassicMemberValue& member : generation.members())
    members.push_back(ToJson(member));
  return {{"generation", generation.generation()},   {"protocol_type", generation.protocol_type()},
          {"protocol", generation.protocol()},       {"leader", generation.leader()},
          {"is_assigned", generation.is_assigned()}, {"members", members}};
}

Document ToJson(const v1::GroupTargetValue& target) {
  Document topics = Document::array();
  for (const v1::GroupTargetTopic& topic : target.topics()) {
    Document partitions = Document::array();
    for (const int32_t partition : topic.partitions()) partitions.push_back(partition);
    topics.push_back({{"topic_id", IdText(topic.topic_id())}, {"partitions", partitions}});
  }
  return {{"topics", topics}};
}

Document ToJson(const v1::GroupHoldingValue& holding) {
  Document topics = Document::array();
  for (const v1::GroupHeldTopic& topic : holding.topics()) {
    Document partitions = Document::array();
    for (const v1::GroupHeldPartition& held : topic.partitions()) {
      partitions.push_back({{"partition", held.partition()},
                            {"since_epoch", held.since_epoch()},
                            {"revoked_epoch", held.revoked_epoch()}});
    }
    topics.push_back({{"topic_id", IdText(topic.topic_id())}, {"partitions", partitions}});
  }
  return {{"member_epoch", holding.member_epoch()}, {"topics", topics}};
}

Document ToJson(const v1::GroupOffsetValue& offset) {
  return {{"offset", offset.offset()},
          {"leader_epoch", offset.leader_epoch()},
          {"metadata", offset.metadata()},
          {"topic", offset.topic()},
          {"committed_unix_ms", offset.committed_unix_ms()}};
}

// Adds all fields of `message` in Protobuf's JSON, which has 64-bit numbers as strings.
std::optional<Document> WithFieldsOf(const google::protobuf::Message& message, Document json) {
  const auto text = MessageAsJson(message, {.has_defaults = true});
  if (!text.ok()) return std::nullopt;
  const Document fields = Document::parse(*text, nullptr, /*allow_exceptions=*/false);
  if (!fields.is_object()) return std::nullopt;
  json.update(fields);
  return json;
}

std::optional<Document> ValueToJson(const v1::GroupRecordValue& value) {
  Document json = {{"version", value.version()}};
  switch (value.value_case()) {
    case v1::GroupRecordValue::kGroup:
      json["epoch"] = value.group().epoch();
      json["reason"] = value.group().reason();
      json["empty_since_unix_ms"] = value.group().has_empty_since_unix_ms()
                                        ? Document(value.group().empty_since_unix_ms())
                                        : Document(nullptr);
      return json;
    case v1::GroupRecordValue::kMember:
      json.update(ToJson(value.member()));
      return json;
    case v1::GroupRecordValue::kClassic:
      json.update(ToJson(value.classic()));
      return json;
    case v1::GroupRecordValue::kTarget:
      json.update(ToJson(value.target()));
      return json;
    case v1::GroupRecordValue::kHolding:
      json.update(ToJson(value.holding()));
      return json;
    case v1::GroupRecordValue::kOffset:
      json.update(ToJson(value.offset()));
      return json;
    case v1::GroupRecordValue::kPending:
      json.update(ToJson(value.pending().offset()));
      json["transaction_number"] = value.pending().transaction_number();
      return json;
    case v1::GroupRecordValue::kShareGroup:
      return WithFieldsOf(value.share_group(), json);
    case v1::GroupRecordValue::kShareMember:
      return WithFieldsOf(value.share_member(), json);
    case v1::GroupRecordValue::kShareProgress:
      return WithFieldsOf(value.share_progress(), json);
    case v1::GroupRecordValue::kSharePage:
      return WithFieldsOf(value.share_page(), json);
    case v1::GroupRecordValue::kShareAssignment:
      json["member_epoch"] = value.share_assignment().member_epoch();
      json.update(ToJson(value.share_assignment().partitions()));
      return json;
    case v1::GroupRecordValue::VALUE_NOT_SET:
      break;
  }
  return std::nullopt;
}

template <class Message>
bool Parse(std::string_view bytes, Message& message) {
  return message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

}  // namespace

std::string GroupRecordToJson(const client::TopicPartition& partition, const RecordView& record) {
  v1::GroupRecordKey key;
  v1::GroupRecordValue value;
  std::optional<Document> key_json;
  if (record.key && Parse(*record.key, key)) key_json = KeyToJson(key);
  std::optional<Document> value_json = Document(nullptr);
  if (record.value) {
    value_json.reset();
    if (Parse(*record.value, value)) value_json = ValueToJson(value);
  }
  if (!key_json || !value_json) return RecordToJson(partition, record);
  const Document json = {{"topic", partition.topic},
                         {"partition", partition.partition.value()},
                         {"offset", record.offset.value()},
                         {"timestamp", record.timestamp_ms},
                         {"key", *key_json},
                         {"value", *value_json},
                         {"headers", Document::array()}};
  return json.dump(-1, ' ', false, Document::error_handler_t::replace);
}

}  // namespace conclave::tools
