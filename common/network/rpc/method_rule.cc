#include "common/network/rpc/method_rule.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace conclave {

const google::protobuf::MethodDescriptor& DescriptorOf(const std::string& method) {
  std::string full_name = method.substr(1);
  std::replace(full_name.begin(), full_name.end(), '/', '.');
  const auto& pool = *google::protobuf::DescriptorPool::generated_pool();
  const auto* found = pool.FindMethodByName(full_name);
  // The methods of LinkPeerService have paths with the name LinkService; see peer_service.proto.
  if (found == nullptr)
    found =
        pool.FindMethodByName(absl::StrReplaceAll(full_name, {{"LinkService", "LinkPeerService"}}));
  CHECK(found != nullptr) << method
                          << " is not defined in any service that is linked into this program";
  return *found;
}

MethodRule::MethodRule(const std::string& method) {
  const google::protobuf::MethodDescriptor& descriptor = DescriptorOf(method);
  name_ = descriptor.name();
  const std::string_view service = descriptor.service()->name();
  is_administrative_ = service == "AdminService" || service == "SecurityService";
  access_ = descriptor.options().GetExtension(v1::access);
  CHECK(access_.callers() != v1::AccessRule::CALLERS_UNSPECIFIED)
      << method << " has no option (access) in its .proto file";
  const google::protobuf::Descriptor* type = descriptor.input_type();
  name_field_ = type->FindFieldByName(access_.name_field());
  CHECK(access_.callers() != v1::AccessRule::USERS || name_field_ != nullptr ||
        access_.each_item() || access_.resource() == v1::RESOURCE_TYPE_CLUSTER)
      << "the rule of " << method << " does not say which resource needs the permission";
  for (const auto part : absl::StrSplit(access_.node_id_field(), '.', absl::SkipEmpty())) {
    const auto* field = type == nullptr ? nullptr : type->FindFieldByName(std::string(part));
    CHECK(field != nullptr) << "the rule of " << method << " names the unknown field " << part;
    node_id_path_.push_back(field);
    type = field->message_type();
  }
  ReadRoute(descriptor);
}

void MethodRule::ReadRoute(const google::protobuf::MethodDescriptor& method) {
  route_ = method.options().GetExtension(v1::route);
  CHECK(route_.to() != v1::Route::TARGET_UNSPECIFIED)
      << name_ << " has no option (route) in its .proto file";
  using Field = google::protobuf::FieldDescriptor;
  const auto require = [&](const std::string& name) {
    const Field* field = method.input_type()->FindFieldByName(name);
    const auto type = name == "producer_id" ? Field::CPPTYPE_INT64 : Field::CPPTYPE_STRING;
    CHECK(field != nullptr && !field->is_repeated() && field->cpp_type() == type)
        << "the route of " << name_ << " needs the " << Field::CppTypeName(type) << " field "
        << name << " in the request";
    return field;
  };
  if (route_.to() == v1::Route::ACTIVE_CONTROLLER) require("cluster_id");
  if (route_.to() != v1::Route::COORDINATOR) return;
  const std::string& key = route_.key_field();
  CHECK(key == "group" || key == "transactional_id" || key == "producer_id")
      << "the route of " << name_ << " has no valid key_field; see access.proto";
  key_field_ = require(key);
}

MethodRule MethodRule::AnyUser(std::string name, v1::QuotaKind quota) {
  MethodRule rule;
  rule.name_ = std::move(name);
  rule.access_.set_callers(v1::AccessRule::USERS);
  rule.access_.set_quota(quota);
  return rule;
}

MethodRule MethodRule::ForPart() const {
  MethodRule rule = *this;
  rule.access_.clear_quota();
  rule.access_.clear_audited();
  rule.is_part_ = true;
  return rule;
}

MethodRule MethodRule::ForForwarding() const {
  MethodRule rule = AnyUser(name_);
  rule.is_administrative_ = is_administrative_;
  return rule;
}

std::optional<std::string> MethodRule::ResourceNameIn(
    const google::protobuf::Message& request) const {
  if (name_field_ == nullptr) return std::nullopt;
  return request.GetReflection()->GetString(request, name_field_);
}

std::optional<int32_t> MethodRule::NodeIdIn(const google::protobuf::Message& request) const {
  const google::protobuf::Message* part = &request;
  for (const google::protobuf::FieldDescriptor* field : node_id_path_) {
    const google::protobuf::Reflection& reflection = *part->GetReflection();
    if (field->message_type() == nullptr) return reflection.GetInt32(*part, field);
    if (!reflection.HasField(*part, field)) break;
    part = &reflection.GetMessage(*part, field);
  }
  return std::nullopt;
}

}  // namespace conclave
