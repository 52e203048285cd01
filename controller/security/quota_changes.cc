#include "controller/security/quota_changes.h"

#include <set>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
#include "common/data/metadata/certificate_subject.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

constexpr int kMaxQuotaChanges = 1000;
constexpr size_t kMaxQuotas = 100'000;

// An IPv6 address has several spellings. CheckQuota() refuses a text that is no address.
v1::QuotaEntity Canonical(v1::QuotaEntity entity) {
  if (const auto ip = CanonicalIpAddress(entity.ip())) entity.set_ip(*ip);
  return entity;
}

void ChangeLimits(const v1::QuotaChange& asked, v1::Quota& quota) {
  if (asked.has_produce_bytes_per_second())
    quota.set_produce_bytes_per_second(asked.produce_bytes_per_second());
  if (asked.has_fetch_bytes_per_second())
    quota.set_fetch_bytes_per_second(asked.fetch_bytes_per_second());
  if (asked.has_requests_per_second()) quota.set_requests_per_second(asked.requests_per_second());
  if (asked.has_connections_per_second())
    quota.set_connections_per_second(asked.connections_per_second());
}

}  // namespace

absl::StatusOr<Change<v1::AlterQuotasResponse>> AlterQuotas(const QuotaSet& quotas,
                                                            const v1::AlterQuotasRequest& request,
                                                            Now now) {
  if (request.changes_size() > kMaxQuotaChanges) {
    return MakeError(v1::INVALID_REQUEST, "one request can change at most ", kMaxQuotaChanges,
                     " quotas");
  }
  Change<v1::AlterQuotasResponse> change;
  BatchBuilder builder(now.wall);
  std::set<std::string> named;
  for (const v1::QuotaChange& asked : request.changes()) {
    v1::MetadataRecord record;
    v1::Quota& quota = *record.mutable_quota() = quotas.Get(Canonical(asked.entity()));
    const bool is_new = !HasLimits(quota);
    ChangeLimits(asked, quota);
    absl::Status valid = CheckQuota(quota);
    if (valid.ok() && is_new) valid = CheckSubject(quota.entity().user());
    if (!named.insert(quota.entity().SerializeAsString()).second) {
      valid = MakeError(v1::INVALID_REQUEST,
                        "an earlier change of the request is for the same clients");
    } else if (is_new && quotas.size() >= kMaxQuotas) {
      valid = MakeError(v1::POLICY_VIOLATION, "the cluster has ", kMaxQuotas,
                        " quotas, which is the maximum; use defaults");
    }
    *change.response.add_errors() = ErrorFromStatus(valid);
    if (valid.ok() && !request.validate_only()) builder.Add(std::move(record));
  }
  change.batches = builder.Take();
  return change;
}

v1::DescribeQuotasResponse DescribeQuotas(const QuotaSet& quotas) {
  v1::DescribeQuotasResponse response;
  for (v1::Quota& quota : quotas.ToList()) *response.add_quotas() = std::move(quota);
  return response;
}

}  // namespace conclave::controller
