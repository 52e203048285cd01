#include "broker/kafka/security/quotas.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

constexpr char kUserEntity[] = "user";
constexpr char kClientEntity[] = "client-id";
constexpr char kProduceRate[] = "producer_byte_rate";
constexpr char kFetchRate[] = "consumer_byte_rate";
constexpr int8_t kMatchName = 0;
constexpr int8_t kMatchDefault = 1;
constexpr int8_t kMatchAny = 2;
constexpr size_t kMaxQuotaComponents = 2;

absl::Status InvalidQuota(std::string why) {
  return MakeError(v1::INVALID_REQUEST, std::move(why));
}

absl::Status AddQuotaEntity(const AlterClientQuotasRequest::Entity& part, v1::QuotaEntity& entity) {
  const bool is_user = part.entity_type == kUserEntity;
  if (!is_user && part.entity_type != kClientEntity)
    return InvalidQuota("Conclave has quotas only for users and client ids");
  if ((is_user ? entity.has_user() : entity.has_client_id()) || part.entity_name == "" ||
      !IsValidUtf8(part.entity_name.value_or(""))) {
    return InvalidQuota("a quota names at most one user and one client id, in UTF-8 and not empty");
  }
  *(is_user ? entity.mutable_user() : entity.mutable_client_id()) = part.entity_name.value_or("");
  return absl::OkStatus();
}

absl::Status AddQuotaOperation(const AlterClientQuotasRequest::Operation& operation,
                               v1::QuotaChange& change) {
  if (operation.key != kProduceRate && operation.key != kFetchRate) {
    if (operation.remove) return absl::OkStatus();
    return InvalidQuota(
        absl::StrCat("Conclave has only the quotas ", kProduceRate, " and ", kFetchRate));
  }
  if (!operation.remove &&
      !(operation.value >= 1 && operation.value == std::floor(operation.value))) {
    return InvalidQuota(absl::StrCat(operation.key, " must be a whole number of at least 1"));
  }
  const auto rate = operation.remove ? 0 : static_cast<int64_t>(std::min(operation.value, 9e18));
  operation.key == kProduceRate ? change.set_produce_bytes_per_second(rate)
                                : change.set_fetch_bytes_per_second(rate);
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
  if (const int64_t rate = quota.produce_bytes_per_second())
    entry.values.push_back({kProduceRate, static_cast<double>(rate)});
  if (const int64_t rate = quota.fetch_bytes_per_second())
    entry.values.push_back({kFetchRate, static_cast<double>(rate)});
  return entry;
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
                                                                Exchange& exchange) {
  DescribeClientQuotasResponse response;
  if (request.components.size() > kMaxQuotaComponents) {
    exchange.SetError(response, InvalidQuota("a filter names at most one user and one client id"));
    co_return response;
  }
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
                                                          Exchange& exchange) {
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
