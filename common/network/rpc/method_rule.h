#ifndef CONCLAVE_COMMON_NETWORK_RPC_METHOD_RULE_H_
#define CONCLAVE_COMMON_NETWORK_RPC_METHOD_RULE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "conclave/v1/access.pb.h"

namespace conclave {

// Says who may call an RPC method (AccessRule), and where its requests go (Route). Thread-safe.
class MethodRule {
 public:
  // Reads the rule from the .proto file of `method`, such as "/conclave.v1.FetchService/Fetch".
  // Ends the process if the rule is missing or incomplete.
  explicit MethodRule(const std::string& method);
  // Returns a rule that only needs a login. `name` describes the request in the audit log.
  static MethodRule AnyUser(std::string name, v1::QuotaKind quota = v1::QUOTA_KIND_NONE);
  // Returns the rule for the sub-requests into which a broker splits a request for its shards.
  // Quotas, client statistics and the audit log skip sub-requests, to avoid counting a request
  // twice.
  MethodRule ForPart() const;
  // Returns the access rule that a broker applies before it forwards the request to a controller.
  // This rule requires only that the client is logged in.
  MethodRule ForForwarding() const;

  // The name of the method without its service.
  const std::string& name() const { return name_; }
  const v1::AccessRule& access() const { return access_; }
  const v1::Route& route() const { return route_; }
  bool is_part() const { return is_part_; }
  // True for the methods of AdminService and SecurityService. No quota delays them.
  bool is_administrative() const { return is_administrative_; }
  // The request field whose value selects the coordinator; nullptr unless the route is COORDINATOR.
  const google::protobuf::FieldDescriptor* key_field() const { return key_field_; }

  // These methods read the resource name or the node id to authorize from a request. The result is
  // nullopt if the rule has no such field, or if the message lacks the part that contains it.
  std::optional<std::string> ResourceNameIn(const google::protobuf::Message& request) const;
  std::optional<int32_t> NodeIdIn(const google::protobuf::Message& request) const;

 private:
  MethodRule() = default;
  void ReadRoute(const google::protobuf::MethodDescriptor& method);

  std::string name_;
  v1::AccessRule access_;
  v1::Route route_;
  bool is_part_ = false;
  bool is_administrative_ = false;
  const google::protobuf::FieldDescriptor* key_field_ = nullptr;
  const google::protobuf::FieldDescriptor* name_field_ = nullptr;
  std::vector<const google::protobuf::FieldDescriptor*> node_id_path_;
};

// Returns the description of a method in the .proto files. Ends the process if there is none.
const google::protobuf::MethodDescriptor& DescriptorOf(const std::string& method);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_METHOD_RULE_H_
