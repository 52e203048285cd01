#include "common/data/metadata/quota_set.h"

#include "common/base/error/error.h"

namespace conclave {

absl::Status CheckQuota(const v1::Quota& quota) {
  const v1::QuotaEntity& entity = quota.entity();
  if (!entity.has_user() && !entity.has_client_id()) {
    return MakeError(v1::INVALID_REQUEST, "a quota must be for a user, a client id, or both");
  }
  if (entity.user().size() > 255 || entity.client_id().size() > 255) {
    return MakeError(v1::INVALID_REQUEST, "a user's name or a client id has at most 255 bytes");
  }
  if (quota.produce_bytes_per_second() >= 0 && quota.fetch_bytes_per_second() >= 0)
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "a quota must not be negative");
}

QuotaSet::Key QuotaSet::KeyOf(const v1::QuotaEntity& entity) {
  Key key;
  if (entity.has_user()) key.first = entity.user();
  if (entity.has_client_id()) key.second = entity.client_id();
  return key;
}

void QuotaSet::Put(const v1::Quota& quota) {
  const std::pair limits(quota.produce_bytes_per_second(), quota.fetch_bytes_per_second());
  if (limits.first == 0 && limits.second == 0) {
    limits_.erase(KeyOf(quota.entity()));
  } else {
    limits_[KeyOf(quota.entity())] = limits;
  }
}

v1::Quota QuotaSet::Get(const v1::QuotaEntity& entity) const {
  v1::Quota quota;
  *quota.mutable_entity() = entity;
  const auto found = limits_.find(KeyOf(entity));
  if (found == limits_.end()) return quota;
  quota.set_produce_bytes_per_second(found->second.first);
  quota.set_fetch_bytes_per_second(found->second.second);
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
  return quotas;
}

std::optional<QuotaSet::Limit> QuotaSet::Find(const std::string& user, const std::string& client_id,
                                              v1::QuotaKind kind,
                                              const std::string& subject) const {
  if (limits_.empty() || kind == v1::QUOTA_KIND_NONE) return std::nullopt;
  using Name = std::optional<std::string>;
  for (const Name& user_part :
       {Name(subject.empty() ? user : subject), Name(user), Name(""), Name()}) {
    for (const Name& client_part : {Name(client_id), Name(""), Name()}) {
      const auto found = limits_.find({user_part, client_part});
      if (found == limits_.end()) continue;
      const int64_t limit =
          kind == v1::QUOTA_KIND_PRODUCE ? found->second.first : found->second.second;
      if (limit > 0)
        return Limit{
            limit,
            {user_part == "" ? Name(user) : user_part, client_part ? Name(client_id) : Name()}};
    }
  }
  return std::nullopt;
}

}  // namespace conclave
