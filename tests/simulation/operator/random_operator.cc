#include "tests/simulation/operator/random_operator.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/fetch_methods.h"
#include "common/network/rpc/method_rule.h"
#include "common/network/rpc/transaction_methods.h"
#include "tests/simulation/operator/setting_values.h"

namespace conclave::operator_sim {
namespace {

std::unique_ptr<google::protobuf::Message> NewMessage(const google::protobuf::Descriptor* type) {
  return std::unique_ptr<google::protobuf::Message>(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
}

}  // namespace

std::string MapEntry(const std::string& field, const std::string& key, const std::string& value) {
  return absl::StrCat(field, " { key: '", key, "' value: '", value, "' } ");
}

void RandomOperator::Perform(const RequestForm& form) {
  ChoosePartition();
  const std::string text = Expand(form.text);
  do {
    // The operator is wrong about many things, so a refusal is no violation.
    Send(form.method, text).IgnoreError();
  } while (world_.random().Chance(0.15));
}

absl::Status RandomOperator::Send(const std::string& method, const std::string& text) {
  const google::protobuf::MethodDescriptor& descriptor = DescriptorOf(method);
  const auto request = NewMessage(descriptor.input_type());
  const auto response = NewMessage(descriptor.output_type());
  const std::string expanded = Expand(text);
  ParseText(expanded, *request);
  model_.Requested(*request);
  const absl::Status status = world_.Call(world_.site(), method, *request, *response);
  model_.Answered(status);
  world_.plane().WriteTrace(absl::StrCat("operator: ", descriptor.name(), " ", expanded, " -> ",
                                         status.ok() ? "OK" : Describe(status)));
  world_.coverage().Count(descriptor.name(), status.ok());
  return status;
}

void RandomOperator::Insist(const std::string& method, const std::string& text) {
  world_.Await(method + " keeps failing", [&] { return ProblemIn(Send(method, text)); });
}

void RandomOperator::ResetTopicSettings(const std::string& name) {
  const Topic* topic = world_.image().FindTopic(name);
  if (topic == nullptr) return;
  std::string text = "resource: CONFIG_RESOURCE_TOPIC allow_deletion: true name: '" + name + "' ";
  for (const auto& [key, value] : topic_settings_) text += MapEntry("set", key, value);
  for (const auto& [key, value] : topic->own_configs) {
    if (!topic_settings_.contains(key)) absl::StrAppend(&text, "unset: '", key, "' ");
  }
  // A link, or records in the bucket, can forbid the change.
  Send(admin_methods::kAlterConfigs.name, text).IgnoreError();
}

void RandomOperator::ChoosePartition() {
  const std::vector<PartitionId> all = ApplicationPartitions(world_.image());
  if (all.empty() || world_.random().Chance(0.05)) {
    topic_ = Expand("(__consumer_offsets|__transaction_state|$name)");
    partition_ = 0;
    return;
  }
  const PartitionId id = world_.Choose(all);
  topic_ = world_.image().FindTopicIncludingDeleted(id.topic)->name;
  partition_ = id.index.value();
}

std::string RandomOperator::Expand(std::string text) {
  for (size_t at; (at = text.find_first_of("($")) != std::string::npos;) {
    if (text[at] == '(') {
      const size_t size = text.find(')', at) - at - 1;
      const std::vector<std::string> choices = absl::StrSplit(text.substr(at + 1, size), '|');
      text.replace(at, size + 2, world_.Choose(choices));
    } else {
      const size_t size = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at + 1) - at;
      text.replace(at, size, ValueOf(text.substr(at, size)));
    }
  }
  return text;
}

std::string RandomOperator::ValueOf(const std::string& word) {
  const MetadataImage& image = world_.image();
  if (word == "$name") return "(a|b)";
  if (word == "$group") return absl::StrCat("(", kShareGroup, "|", kConsumerGroup, ")");
  if (word == "$consent") return "(|allow_deletion: true|allow_deletion: true)";
  if (word == "$topic") return topic_;
  if (word == "$partition") return std::to_string(partition_);
  if (word == "$offset") return DrawOffset();
  if (word == "$epoch") return std::to_string(bounds_.leader_epoch());
  if (word == "$broker") return std::to_string(world_.plane().AnyBroker(world_.random()));
  if (word == "$brokers") return DrawBrokers();
  if (word == "$voter")
    return VoterText(world_.plane(),
                     static_cast<int>(world_.random().Below(ControlPlane::kControllers)));
  if (word == "$cluster_settings") return DrawChanges(ClusterSettings(), image.ClusterConfigs());
  if (word == "$group_settings")
    return DrawChanges(GroupSettings(), image.ConfigsOfGroup(kShareGroup));
  if (word == "$topic_settings") {
    const Topic* topic = image.FindTopic(topic_);
    return DrawChanges(TopicSettings(), topic == nullptr ? ConfigMap() : topic->own_configs);
  }
  if (word == "$source") {
    return "source { bootstrap: '" +
           control_sim::SimKafkaListener::EndpointOn(
               ControlPlane::NameOf(ControlPlane::kControllers)) +
           "' }";
  }
  if (word == "$transaction") {
    const auto found =
        world_
            .Ask(transaction_methods::kDescribeTransaction,
                 FromText<v1::DescribeTransactionRequest>("transactional_id: 'writer'"))
            .value_or(v1::TransactionDescription());
    return absl::StrCat("producer_id: ", found.producer_id(),
                        " producer_epoch: ", found.producer_epoch());
  }
  CHECK_EQ(word, "$configs");
  std::string text;
  for (const auto& [key, value] : topic_settings_) text += MapEntry("configs", key, value);
  return text;
}

std::string RandomOperator::DrawChanges(const SettingsSchema& schema, const ConfigMap& present) {
  Random& random = world_.random();
  std::string text;
  do {
    const SettingDefinition& setting = DrawSetting(schema, random);
    if (random.Chance(0.7)) {
      text += MapEntry("set", setting.key, world_.Choose(ValuesToTry(setting)));
      continue;
    }
    std::vector<std::string> keys = {setting.key};
    for (const auto& [key, value] : present) keys.push_back(key);
    absl::StrAppend(&text, "unset: '", world_.Choose(keys), "' ");
  } while (random.Chance(0.3));
  return text;
}

std::string RandomOperator::DrawBrokers() {
  std::vector<int> brokers;
  for (int i = 0; i < 3; ++i) {
    const int broker = world_.plane().AnyBroker(world_.random());
    if (std::ranges::count(brokers, broker) == 0) brokers.push_back(broker);
  }
  return absl::StrCat("brokers: [", absl::StrJoin(brokers, ", "), "]");
}

// Like the command, the operator asks the leader first, and names no offset beyond the end.
std::string RandomOperator::DrawOffset() {
  const auto answer = world_.Ask(
      fetch_methods::kListOffsets,
      FromText<v1::ListOffsetsRequest>(
          Expand("partitions { topic: '$topic' partition: $partition spec: OFFSET_SPEC_LATEST }")));
  bounds_ = answer.ok() ? answer->partitions(0) : v1::ListOffsetsResult();
  return std::to_string(world_.random().Chance(0.5) ? bounds_.offset()
                                                    : world_.random().Between(0, bounds_.offset()));
}

std::string BytesText(const std::string& bytes) {
  std::string text;
  for (const char byte : bytes) absl::StrAppend(&text, "\\x", absl::Hex(byte, absl::kZeroPad2));
  return "'" + text + "'";
}

std::string VoterText(const ControlPlane& plane, int controller) {
  return absl::StrCat("node_id: ", controller,
                      " directory_id: ", BytesText(plane.DirectoryIdOf(controller).ToBytes()));
}

}  // namespace conclave::operator_sim
