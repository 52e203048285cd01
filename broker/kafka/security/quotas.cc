#include "broker/kafka/security/quotas.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

constexpr char kUserEntity[] = "user";
constexpr char kClientEntity[] = "client-id";
constexpr char kIpEntity[] = "ip";
constexpr char kProduceRate[] = "producer_byte_rate";
constexpr char kFetchRate[] = "consumer_byte_rate";
constexpr char kRequestPercentage[] = "request_percentage";
constexpr char kConnectionRate[] = "connection_creation_rate";
// Kafka limits the share of a thread's time. Conclave assumes that a request needs 0.1 ms.
constexpr double kRequestsPerPercent = 100;
constexpr int8_t kMatchName = 0;
constexpr int8_t kMatchDefault = 1;
constexpr int8_t kMatchAny = 2;

absl::Status InvalidQuota(std::string why) {
  return MakeError(v1::INVALID_REQUEST, std::move(why));
}

absl::Status AddQuotaEntity(const AlterClientQuotasRequest::Entity& part, v1::QuotaEntity& entity) {
  std::string* name = nullptr;
  if (part.entity_type == kUserEntity && !entity.has_user()) name = entity.mutable_user();
  if (part.entity_type == kClientEntity && !entity.has_client_id())
    name = entity.mutable_client_id();
  if (part.entity_type == kIpEntity && !entity.has_ip()) name = entity.mutable_ip();
  if (name == nullptr)
    return InvalidQuota("a quota can name each of the types user, client-id and ip at most once");
  if (part.entity_name == "" || !IsValidUtf8(part.entity_name.value_or("")))
    return InvalidQuota("the names of a quota must be in UTF-8 and not empty");
  *name = part.entity_name.value_or("");
  return absl::OkStatus();
}

// Returns the native limit, which is 0 if the operation removes it.
absl::StatusOr<int64_t> LimitOf(const AlterClientQuotasRequest::Operation& operation) {
  if (operation.remove) return 0;
  double value = operation.value;
  if (operation.key == kRequestPercentage) {
    if (!(value > 0)) return InvalidQuota(absl::StrCat(operation.key, " must be greater than 0"));
    value = std::max(std::round(value * kRequestsPerPercent), 1.0);
  }
  if (!(value >= 1 && value == std::floor(value)))
    return InvalidQuota(absl::StrCat(operation.key, " must be a whole number of at least 1"));
  return static_cast<int64_t>(std::min(value, 9e18));
}

absl::Status AddQuotaOperation(const AlterClientQuotasRequest::Operation& operation,
                               v1::QuotaChange& change) {
  void (v1::QuotaChange::*set)(int64_t) = nullptr;
  if (operation.key == kProduceRate) set = &v1::QuotaChange::set_produce_bytes_per_second;
  if (operation.key == kFetchRate) set = &v1::QuotaChange::set_fetch_bytes_per_second;
  if (operation.key == kRequestPercentage) set = &v1::QuotaChange::set_requests_per_second;
  if (operation.key == kConnectionRate) set = &v1::QuotaChange::set_connections_per_second;
  if (set == nullptr) {
    if (operation.remove) return absl::OkStatus();
    return InvalidQuota(absl::StrCat("Conclave has only the quotas ", kProduceRate, ", ",
                                     kFetchRate, ", ", kRequestPercentage, " and ",
                                     kConnectionRate));
  }
  ASSIGN_OR_RETURN(const int64_t limit, LimitOf(operation));
  (change.*set)(limit);
  return absl::OkStatus();
}

absl::StatusOr<v1::QuotaChange> ToQuotaChange(const AlterClientQuotasRequest::Entry& entry) {
  v1::QuotaChange change;
  absl::Status status;
  for (const auto& part : entry.entity)
    status.Update(AddQuotaEntity(part, *change.mutable_entity()));
  for (const auto& operation : entry.ops) status.Update(AddQuotaOperation(operation, change));
  if (!status.ok()) return status;
  return change;
}

DescribeClientQuotasResponse::Entry ToQuotaEntry(const v1::Quota& quota) {
  DescribeClientQuotasResponse::Entry entry;
  const auto name_of = [](const std::string& name) {
    return name.empty() ? std::nullopt : std::optional(name);
  };
  if (quota.entity().has_user())
    entry.entity.push_back({kUserEntity, name_of(quota.entity().user())});
  if (quota.entity().has_client_id())
    entry.entity.push_back({kClientEntity, name_of(quota.entity().client_id())});
  if (quota.entity().has_ip()) entry.entity.push_back({kIpEntity, name_of(quota.entity().ip())});
  if (const int64_t rate = quota.produce_bytes_per_second())
    entry.values.push_back({kProduceRate, static_cast<double>(rate)});
  if (const int64_t rate = quota.fetch_bytes_per_second())
    entry.values.push_back({kFetchRate, static_cast<double>(rate)});
  if (const int64_t rate = quota.requests_per_second())
    entry.values.push_back({kRequestPercentage, static_cast<double>(rate) / kRequestsPerPercent});
  if (const int64_t rate = quota.connections_per_second())
    entry.values.push_back({kConnectionRate, static_cast<double>(rate)});
  return entry;
}

absl::Status CheckQuotaFilter(const DescribeClientQuotasRequest& request) {
  std::set<std::string> types;
  for (const auto& component : request.components) {
    const std::string& type = component.entity_type;
    if (type != kUserEntity && type != kClientEntity && type != kIpEntity)
      return MakeError(v1::UNSUPPORTED_VERSION,
                       "quotas have only the types user, client-id and ip");
    if (!types.insert(type).second)
      return InvalidQuota(absl::StrCat("the filter names the type ", type, " twice"));
  }
  if (types.size() == 1 || !types.contains(kIpEntity)) return absl::OkStatus();
  return InvalidQuota(
      "Invalid entity filter component combination: a filter for ip cannot name another type");
}

bool IsSelected(const DescribeClientQuotasRequest& request,
                const DescribeClientQuotasResponse::Entry& entry) {
  if (request.strict && entry.entity.size() != request.components.size()) return false;
  return std::ranges::all_of(request.components, [&](const auto& component) {
    return std::ranges::any_of(entry.entity, [&](const auto& part) {
      if (part.entity_type != component.entity_type) return false;
      if (component.match_type == kMatchName)
        return part.entity_name && part.entity_name == component.match;
      return component.match_type == kMatchAny ||
             (component.match_type == kMatchDefault && !part.entity_name);
    });
  });
}

}  // namespace

Future<DescribeClientQuotasResponse> HandleDescribeClientQuotas(DescribeClientQuotasRequest request,
                                                                KafkaExchange& exchange) {
  DescribeClientQuotasResponse response;
  exchange.SetError(response, CheckQuotaFilter(request));
  if (response.error_code != ErrorCode::kNone) co_return response;
  v1::DescribeQuotasRequest native;
  const auto found = co_await exchange.Call(security_methods::kDescribeQuotas, std::move(native));
  exchange.SetError(response, found.status());
  for (int i = 0; found.ok() && i < found->quotas_size(); ++i) {
    DescribeClientQuotasResponse::Entry entry = ToQuotaEntry(found->quotas(i));
    if (IsSelected(request, entry)) response.entries->push_back(std::move(entry));
  }
  co_return response;
}

Future<AlterClientQuotasResponse> HandleAlterClientQuotas(AlterClientQuotasRequest request,
                                                          KafkaExchange& exchange) {
  AlterClientQuotasResponse response;
  exchange.CloseConnection(CheckItemCount(request.entries.size()));
  if (!exchange.close_reason().ok()) co_return response;
  v1::AlterQuotasRequest native;
  native.set_validate_only(request.validate_only);
  for (const AlterClientQuotasRequest::Entry& asked : request.entries) {
    AlterClientQuotasResponse::Entry& entry = response.entries.emplace_back();
    for (const auto& part : asked.entity)
      entry.entity.push_back({part.entity_type, part.entity_name});
    const auto change = ToQuotaChange(asked);
    exchange.SetError(entry, change.status());
    if (change.ok()) *native.add_changes() = *change;
  }
  const auto altered = co_await exchange.Call(security_methods::kAlterQuotas, std::move(native));
  int next = 0;
  for (AlterClientQuotasResponse::Entry& entry : response.entries) {
    if (entry.error_code != ErrorCode::kNone) continue;
    exchange.SetError(entry,
                      altered.ok() ? altered->errors(next++) : ErrorFromStatus(altered.status()));
  }
  co_return response;
}

}  // namespace conclave::kafka
