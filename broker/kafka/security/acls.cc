#include "broker/kafka/security/acls.h"

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

// The numbers that Kafka's protocol uses. The value for "any" is also 1 for resource types and
// operations.
constexpr int8_t kAny = 1;
constexpr int8_t kMatchPattern = 2;
constexpr int8_t kLiteralPattern = 3;
constexpr int8_t kPrefixedPattern = 4;
constexpr int8_t kDeny = 2;
constexpr int8_t kAllow = 3;

int8_t PatternOf(const v1::Acl& acl) { return acl.prefixed() ? kPrefixedPattern : kLiteralPattern; }

template <class Part>
void SetEntry(const v1::Acl& acl, Part& part) {
  part.principal = acl.principal();
  part.host = acl.host();
  part.operation = static_cast<int8_t>(acl.operation());
  part.permission_type = acl.deny() ? kDeny : kAllow;
}

absl::StatusOr<v1::Acl> ToNativeAcl(const CreateAclsRequest::Creation& asked) {
  if ((asked.resource_pattern_type != kLiteralPattern &&
       asked.resource_pattern_type != kPrefixedPattern) ||
      (asked.permission_type != kDeny && asked.permission_type != kAllow) ||
      !IsValidUtf8(asked.resource_name) || !IsValidUtf8(asked.principal) ||
      !IsValidUtf8(asked.host)) {
    return MakeError(
        v1::INVALID_REQUEST,
        "an ACL must be literal or prefixed, must allow or deny, and must have names in UTF-8");
  }
  v1::Acl acl;
  acl.set_resource_type(static_cast<v1::ResourceType>(asked.resource_type));
  acl.set_name(asked.resource_name);
  acl.set_prefixed(asked.resource_pattern_type == kPrefixedPattern);
  acl.set_principal(asked.principal);
  acl.set_host(asked.host);
  acl.set_operation(static_cast<v1::AclOperation>(asked.operation));
  acl.set_deny(asked.permission_type == kDeny);
  return acl;
}

// Kafka's 0 means "unknown", but the native 0 would match everything.
template <class Filter>
absl::StatusOr<v1::AclFilter> ToNativeFilter(const Filter& asked) {
  if (asked.resource_type_filter < kAny || asked.operation < kAny ||
      asked.pattern_type_filter < kAny || asked.pattern_type_filter > kPrefixedPattern ||
      asked.permission_type < kAny || asked.permission_type > kAllow) {
    return MakeError(
        v1::INVALID_REQUEST,
        "the filter has an unknown resource type, pattern type, operation or permission");
  }
  v1::AclFilter filter;
  if (asked.resource_type_filter != kAny)
    filter.set_resource_type(static_cast<v1::ResourceType>(asked.resource_type_filter));
  if (asked.operation != kAny) filter.set_operation(static_cast<v1::AclOperation>(asked.operation));
  if (asked.permission_type != kAny) filter.set_deny(asked.permission_type == kDeny);
  if (asked.resource_name_filter) filter.set_name(ToValidUtf8(*asked.resource_name_filter));
  if (asked.principal_filter) filter.set_principal(ToValidUtf8(*asked.principal_filter));
  if (asked.host_filter) filter.set_host(ToValidUtf8(*asked.host_filter));
  if (asked.pattern_type_filter == kMatchPattern) filter.set_pattern(v1::AclFilter::MATCH);
  if (asked.pattern_type_filter == kLiteralPattern) filter.set_pattern(v1::AclFilter::LITERAL);
  if (asked.pattern_type_filter == kPrefixedPattern) filter.set_pattern(v1::AclFilter::PREFIXED);
  return filter;
}

void AddDeleted(const v1::DeleteAclsResponse::Result& native, DeleteAclsResponse::Result& result) {
  for (const v1::Acl& acl : native.deleted()) {
    DeleteAclsResponse::Acl& out = result.matching_acls.emplace_back();
    out.error_message = std::nullopt;
    out.resource_type = static_cast<int8_t>(acl.resource_type());
    out.resource_name = acl.name();
    out.pattern_type = PatternOf(acl);
    SetEntry(acl, out);
  }
}

}  // namespace

Future<DescribeAclsResponse> HandleDescribeAcls(DescribeAclsRequest request,
                                                KafkaExchange& exchange) {
  DescribeAclsResponse response;
  const auto filter = ToNativeFilter(request);
  exchange.SetError(response, filter.status());
  if (!filter.ok()) co_return response;
  v1::DescribeAclsRequest native;
  *native.mutable_filter() = *filter;
  const auto found = co_await exchange.Call(security_methods::kDescribeAcls, std::move(native));
  exchange.SetError(response, found.status());
  if (!found.ok()) co_return response;
  std::map<std::tuple<int8_t, std::string, int8_t>, std::vector<DescribeAclsResponse::Acl>>
      by_resource;
  for (const v1::Acl& acl : found->acls()) {
    SetEntry(acl, by_resource[std::tuple(static_cast<int8_t>(acl.resource_type()), acl.name(),
                                         PatternOf(acl))]
                      .emplace_back());
  }
  for (auto& [resource, acls] : by_resource) {
    response.resources.push_back(
        {std::get<0>(resource), std::get<1>(resource), std::get<2>(resource), std::move(acls)});
  }
  co_return response;
}

Future<CreateAclsResponse> HandleCreateAcls(CreateAclsRequest request, KafkaExchange& exchange) {
  CreateAclsResponse response;
  exchange.CloseConnection(CheckItemCount(request.creations.size()));
  if (!exchange.close_reason().ok()) co_return response;
  v1::CreateAclsRequest native;
  for (const CreateAclsRequest::Creation& asked : request.creations) {
    const auto acl = ToNativeAcl(asked);
    exchange.SetError(response.results.emplace_back(), acl.status());
    if (acl.ok()) *native.add_acls() = *acl;
  }
  const auto created = co_await exchange.Call(security_methods::kCreateAcls, std::move(native));
  int next = 0;
  for (CreateAclsResponse::Result& result : response.results) {
    if (result.error_code != ErrorCode::kNone) continue;
    exchange.SetError(result,
                      created.ok() ? created->errors(next++) : ErrorFromStatus(created.status()));
  }
  co_return response;
}

Future<DeleteAclsResponse> HandleDeleteAcls(DeleteAclsRequest request, KafkaExchange& exchange) {
  DeleteAclsResponse response;
  exchange.CloseConnection(CheckItemCount(request.filters.size()));
  if (!exchange.close_reason().ok()) co_return response;
  v1::DeleteAclsRequest native;
  for (const DeleteAclsRequest::Filter& asked : request.filters) {
    const auto filter = ToNativeFilter(asked);
    exchange.SetError(response.filter_results.emplace_back(), filter.status());
    if (filter.ok()) *native.add_filters() = *filter;
  }
  const auto deleted = co_await exchange.Call(security_methods::kDeleteAcls, std::move(native));
  int next = 0;
  for (DeleteAclsResponse::Result& result : response.filter_results) {
    if (result.error_code != ErrorCode::kNone) continue;
    exchange.SetError(result, deleted.status());
    if (deleted.ok()) AddDeleted(deleted->results(next++), result);
  }
  co_return response;
}

}  // namespace conclave::kafka
