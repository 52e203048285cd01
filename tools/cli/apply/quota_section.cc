#include "tools/cli/apply/quota_section.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/ip_address.h"
#include "common/data/config/units.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

constexpr size_t kQuotasPerRequest = 1000;

// One limit of a quota, per second. The value 0 means that there is no limit.
struct QuotaLimit {
  const char* key;
  int64_t (v1::Quota::*get)() const;
  void (v1::Quota::*set)(int64_t);
  void (v1::QuotaChange::*change)(int64_t);
  bool is_bytes = true;

  std::string Text(int64_t value) const {
    return is_bytes ? SizeWithUnit(value) : absl::StrCat(value);
  }
};

constexpr QuotaLimit kQuotaLimits[] = {
    {"produce", &v1::Quota::produce_bytes_per_second, &v1::Quota::set_produce_bytes_per_second,
     &v1::QuotaChange::set_produce_bytes_per_second},
    {"fetch", &v1::Quota::fetch_bytes_per_second, &v1::Quota::set_fetch_bytes_per_second,
     &v1::QuotaChange::set_fetch_bytes_per_second},
    {"requests", &v1::Quota::requests_per_second, &v1::Quota::set_requests_per_second,
     &v1::QuotaChange::set_requests_per_second, /*is_bytes=*/false},
    {"connections", &v1::Quota::connections_per_second, &v1::Quota::set_connections_per_second,
     &v1::QuotaChange::set_connections_per_second, /*is_bytes=*/false}};

std::string EntityText(const v1::QuotaEntity& entity) {
  std::vector<std::string> parts;
  const auto add = [&parts](const std::string& what, const std::string& name) {
    parts.push_back(name.empty() ? "the default " + what : what + " " + TomlString(name));
  };
  if (entity.has_user()) add("user", entity.user());
  if (entity.has_client_id()) add("client id", entity.client_id());
  if (entity.has_ip()) add("IP address", entity.ip());
  return "for " + absl::StrJoin(parts, " and ");
}

std::string EntityLine(const std::string& key, const std::string& name) {
  return name.empty() ? "default-" + key + " = true\n" : key + " = " + TomlString(name) + "\n";
}

// Reads `key` and "default-`key`". Returns an empty text for the default.
absl::StatusOr<std::optional<std::string>> ReadEntityName(const FileTable& table,
                                                          const std::string& key) {
  ASSIGN_OR_RETURN(const auto name, table.Text(key));
  ASSIGN_OR_RETURN(const bool is_default, table.Flag("default-" + key));
  if (!is_default) return name;
  if (name) return table.Error(absl::StrCat("write only one of ", key, " and default-", key), key);
  return std::string();
}

absl::StatusOr<int64_t> ReadLimit(const FileTable& table, const QuotaLimit& limit) {
  const std::string key = limit.key;
  ASSIGN_OR_RETURN(const auto text, table.Scalar(key));
  if (!text) return 0;
  int64_t value = 0;
  if (!absl::SimpleAtoi(*text, &value)) value = limit.is_bytes ? ParseSize(*text).value_or(0) : 0;
  if (value > 0) return value;
  const char* const wanted = limit.is_bytes ? "a number of bytes per second, such as \"10MiB\""
                                            : "a whole number per second, such as 100";
  return table.Error(absl::StrCat(key, " must be ", wanted, "; leave it out for no limit"), key);
}

absl::StatusOr<v1::QuotaEntity> ReadEntity(const FileTable& table) {
  ASSIGN_OR_RETURN(const auto user, ReadEntityName(table, "user"));
  ASSIGN_OR_RETURN(const auto client_id, ReadEntityName(table, "client-id"));
  ASSIGN_OR_RETURN(const auto ip, ReadEntityName(table, "ip"));
  if (!user && !client_id && !ip) {
    return table.Error(
        "this quota applies to nobody; add user, client-id, ip, default-user, default-client-id or "
        "default-ip");
  }
  v1::QuotaEntity entity;
  if (user) entity.set_user(*user);
  if (client_id) entity.set_client_id(*client_id);
  // The cluster stores the canonical form, and refuses a text that is no address.
  if (ip) entity.set_ip(CanonicalIpAddress(*ip).value_or(*ip));
  return entity;
}

absl::StatusOr<v1::Quota> ReadQuota(const FileTable& table) {
  std::vector<std::string> keys = {"user", "default-user", "client-id", "default-client-id",
                                   "ip",   "default-ip"};
  for (const QuotaLimit& limit : kQuotaLimits) keys.push_back(limit.key);
  RETURN_IF_ERROR(table.CheckKeys(keys));
  v1::Quota quota;
  ASSIGN_OR_RETURN(*quota.mutable_entity(), ReadEntity(table));
  bool has_limit = false;
  for (const QuotaLimit& limit : kQuotaLimits) {
    ASSIGN_OR_RETURN(const int64_t value, ReadLimit(table, limit));
    (quota.*limit.set)(value);
    has_limit = has_limit || value > 0;
  }
  if (!has_limit)
    return table.Error("this quota has no limit; add produce, fetch, requests or connections");
  return quota;
}

// Collects changes of quotas, and adds them to a plan in requests of an allowed size.
class QuotaBatch {
 public:
  QuotaBatch(AdminSession* session, Plan& plan) : session_(session), plan_(plan) {}

  // Adds nothing if the limits are equal.
  void Add(PlannedChange::Action action, const v1::Quota& before, const v1::Quota& after) {
    const auto shown = [](const QuotaLimit& limit, int64_t value) {
      return value > 0 ? limit.Text(value) + "/s" : "(no limit)";
    };
    v1::QuotaChange item;
    *item.mutable_entity() = after.has_entity() ? after.entity() : before.entity();
    PlannedChange change{action, "quota", EntityText(item.entity())};
    for (const QuotaLimit& limit : kQuotaLimits) {
      const int64_t from = (before.*limit.get)();
      const int64_t to = (after.*limit.get)();
      if (from == to) continue;
      (item.*limit.change)(to);
      change.details.push_back(
          absl::StrCat(limit.key, ": ", shown(limit, from), " -> ", shown(limit, to)));
    }
    if (change.details.empty()) return;
    *request_.add_changes() = std::move(item);
    changes_.push_back(std::move(change));
    if (changes_.size() == kQuotasPerRequest) Flush();
  }

  void Flush() {
    if (changes_.empty()) return;
    auto send = [session = session_, request = std::exchange(request_, {})](
                    bool validate_only) mutable -> Plan::Results {
      request.set_validate_only(validate_only);
      ASSIGN_OR_RETURN(const auto response,
                       session->Call(&client::AdminClient::AlterQuotas, request));
      std::vector<absl::Status> results;
      for (const v1::Error& error : response.errors()) results.push_back(StatusFromError(error));
      return results;
    };
    plan_.AddRequest(std::exchange(changes_, {}), std::move(send));
  }

 private:
  AdminSession* const session_;
  Plan& plan_;
  v1::AlterQuotasRequest request_;
  std::vector<PlannedChange> changes_;
};

}  // namespace

absl::Status QuotaSection::Read(const FileTable& file) {
  ASSIGN_OR_RETURN(const auto tables, file.Tables(key()));
  for (const FileTable& table : tables) {
    ASSIGN_OR_RETURN(const v1::Quota quota, ReadQuota(table));
    const std::string name = EntityText(quota.entity());
    if (!wanted_.emplace(name, quota).second) {
      return table.Error("the file already has a quota " + name + "; remove one of the two");
    }
  }
  return absl::OkStatus();
}

absl::Status QuotaSection::Load(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::AdminClient::DescribeQuotas, v1::DescribeQuotasRequest()));
  SetCurrent({response.quotas().begin(), response.quotas().end()});
  return absl::OkStatus();
}

void QuotaSection::SetCurrent(const std::vector<v1::Quota>& quotas) {
  current_.clear();
  for (const v1::Quota& quota : quotas) current_[EntityText(quota.entity())] = quota;
}

absl::StatusOr<std::string> QuotaSection::Export() const {
  std::string text;
  for (const auto& [name, quota] : current_) {
    text += "\n[[quota]]\n";
    if (quota.entity().has_user()) text += EntityLine("user", quota.entity().user());
    if (quota.entity().has_client_id()) text += EntityLine("client-id", quota.entity().client_id());
    if (quota.entity().has_ip()) text += EntityLine("ip", quota.entity().ip());
    for (const QuotaLimit& limit : kQuotaLimits) {
      const int64_t value = (quota.*limit.get)();
      const char* const quote = limit.is_bytes ? "\"" : "";
      if (value > 0)
        absl::StrAppend(&text, limit.key, " = ", quote, limit.Text(value), quote, "\n");
    }
  }
  return text;
}

absl::Status QuotaSection::AddToPlan(const ApplyOptions&, AdminSession* session, Plan& plan) const {
  QuotaBatch batch(session, plan);
  for (const auto& [name, quota] : wanted_) {
    if (current_.contains(name)) {
      batch.Add(PlannedChange::Action::kChange, current_.at(name), quota);
    } else {
      batch.Add(PlannedChange::Action::kAdd, {}, quota);
    }
  }
  for (const auto& [name, quota] : current_) {
    if (!wanted_.contains(name)) batch.Add(PlannedChange::Action::kRemove, quota, {});
  }
  batch.Flush();
  return absl::OkStatus();
}

}  // namespace conclave::tools
