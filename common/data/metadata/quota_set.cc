#include "common/data/metadata/quota_set.h"

#include <algorithm>

#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"

namespace conclave {
namespace {

QuotaSet::Key KeyOf(const v1::QuotaEntity& entity) {
  QuotaSet::Key key;
  if (entity.has_user()) key.first = entity.user();
  if (entity.has_client_id()) key.second = entity.client_id();
  return key;
}

bool HasClientLimits(const v1::Quota& quota) {
  return quota.produce_bytes_per_second() != 0 || quota.fetch_bytes_per_second() != 0 ||
         quota.requests_per_second() != 0;
}

absl::Status CheckQuotaOfAddress(const v1::Quota& quota) {
  const v1::QuotaEntity& entity = quota.entity();
  if (entity.has_user() || entity.has_client_id() || HasClientLimits(quota)) {
    return MakeError(v1::INVALID_REQUEST,
                     "a quota for an IP address can limit only new connections, and cannot name a "
                     "user or a client id");
  }
  if (entity.ip().empty() || CanonicalIpAddress(entity.ip()) == entity.ip())
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "the address of a quota must be one IP address, such as 10.0.0.7");
}

}  // namespace

absl::Status CheckQuota(const v1::Quota& quota) {
  if (std::min({quota.produce_bytes_per_second(), quota.fetch_bytes_per_second(),
                quota.requests_per_second(), quota.connections_per_second()}) < 0)
    return MakeError(v1::INVALID_REQUEST, "a quota must not be negative");
  const v1::QuotaEntity& entity = quota.entity();
  if (entity.has_ip()) return CheckQuotaOfAddress(quota);
  if (!entity.has_user() && !entity.has_client_id()) {
    return MakeError(v1::INVALID_REQUEST,
                     "a quota must be for a user, a client id, both, or an IP address");
  }
  if (entity.user().size() > 255 || entity.client_id().size() > 255) {
    return MakeError(v1::INVALID_REQUEST, "a user's name or a client id has at most 255 bytes");
  }
  if (quota.connections_per_second() == 0) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "only a quota for an IP address can limit connections, because a new "
                   "connection has no user and no client id yet");
}

bool HasLimits(const v1::Quota& quota) {
  return HasClientLimits(quota) || quota.connections_per_second() != 0;
}

void QuotaSet::Put(const v1::Quota& quota) {
  const v1::QuotaEntity& entity = quota.entity();
  if (entity.has_ip()) {
    connection_limits_.erase(entity.ip());
    if (HasLimits(quota)) connection_limits_[entity.ip()] = quota.connections_per_second();
  } else if (HasLimits(quota)) {
    limits_[KeyOf(entity)] = {quota.produce_bytes_per_second(), quota.fetch_bytes_per_second(),
                              quota.requests_per_second()};
  } else {
    limits_.erase(KeyOf(entity));
  }
}

v1::Quota QuotaSet::Get(const v1::QuotaEntity& entity) const {
  v1::Quota quota;
  *quota.mutable_entity() = entity;
  if (entity.has_ip()) {
    const auto found = connection_limits_.find(entity.ip());
    if (found != connection_limits_.end()) quota.set_connections_per_second(found->second);
    return quota;
  }
  const auto found = limits_.find(KeyOf(entity));
  if (found == limits_.end()) return quota;
  quota.set_produce_bytes_per_second(found->second.produce);
  quota.set_fetch_bytes_per_second(found->second.fetch);
  quota.set_requests_per_second(found->second.requests);
  return quota;
}

std::vector<v1::Quota> QuotaSet::ToList() const {
  std::vector<v1::Quota> quotas;
  for (const auto& [key, limits] : limits_) {
    v1::QuotaEntity entity;
    if (key.first) entity.set_user(*key.first);
    if (key.second) entity.set_client_id(*key.second);
    quotas.push_back(Get(entity));
  }
  for (const auto& [ip, limit] : connection_limits_) {
    v1::QuotaEntity entity;
    entity.set_ip(ip);
    quotas.push_back(Get(entity));
  }
  return quotas;
}

std::optional<QuotaSet::Limit> QuotaSet::Find(const std::string& user, const std::string& client_id,
                                              v1::QuotaKind kind,
                                              const std::string& subject) const {
  if (kind == v1::QUOTA_KIND_NONE) return std::nullopt;
  return FindLimit(user, client_id, subject,
                   kind == v1::QUOTA_KIND_PRODUCE ? &Limits::produce : &Limits::fetch);
}

std::optional<QuotaSet::Limit> QuotaSet::FindForRequests(const std::string& user,
                                                         const std::string& client_id,
                                                         const std::string& subject) const {
  return FindLimit(user, client_id, subject, &Limits::requests);
}

std::optional<int64_t> QuotaSet::FindForConnections(const std::string& ip) const {
  auto found = connection_limits_.find(ip);
  if (found == connection_limits_.end()) found = connection_limits_.find("");
  return found == connection_limits_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<QuotaSet::Limit> QuotaSet::FindLimit(const std::string& user,
                                                   const std::string& client_id,
                                                   const std::string& subject,
                                                   int64_t Limits::*which) const {
  if (limits_.empty()) return std::nullopt;
  using Name = std::optional<std::string>;
  for (const Name& user_part :
       {Name(subject.empty() ? user : subject), Name(user), Name(""), Name()}) {
    for (const Name& client_part : {Name(client_id), Name(""), Name()}) {
      const auto found = limits_.find({user_part, client_part});
      if (found == limits_.end()) continue;
      const int64_t limit = found->second.*which;
      if (limit > 0)
        return Limit{
            limit,
            {user_part == "" ? Name(user) : user_part, client_part ? Name(client_id) : Name()}};
    }
  }
  return std::nullopt;
}

}  // namespace conclave
