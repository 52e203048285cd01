#include "common/security/audit/audit_log.h"

#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "common/base/bytes/printable.h"
#include "common/data/config/ip_address.h"

namespace conclave::security {
namespace {

using OrderedJson = nlohmann::ordered_json;

constexpr size_t kMaxTextBytes = 512;
// Clients reuse their ports, so the log forgets the known connections after this time, or when
// there are this many.
constexpr Duration kLoginMemory = Duration::Seconds(3600);
constexpr size_t kMaxRememberedLogins = 50'000;

// Returns whose budget the event uses. A stranger must not use up that of a user whom it names.
std::string PayerOf(const AuditEvent& event) {
  const bool is_stranger = event.kind == AuditEvent::Kind::kFailedLogin ||
                           event.principal.empty() || event.principal == "User:ANONYMOUS";
  // Changes of groups have their own budget, so that many logins cannot hide one.
  return absl::StrCat(event.kind == AuditEvent::Kind::kGroupChange ? "groups " : "",
                      is_stranger ? HostOfPeer(event.peer) : event.principal);
}

const char* EventName(AuditEvent::Kind kind) {
  if (kind == AuditEvent::Kind::kChange || kind == AuditEvent::Kind::kGroupChange) return "change";
  return kind == AuditEvent::Kind::kDenial ? "denial" : "login";
}

}  // namespace

void AuditLog::Record(const AuditEvent& event) {
  const MutexLock lock(mutex_);
  if (IsDue(event)) Write(event, 1);
}

bool AuditLog::IsDue(const AuditEvent& event) {
  using enum AuditEvent::Kind;
  if (event.kind == kChange) return true;
  if (event.kind == kDenial || event.kind == kFailedLogin) return IsWithinLimits(event);
  if (event.kind == kLogin && !IsNewLogin(event)) return false;
  if (HasBudget(event) && (event.kind == kLogin || IsRareGroupChange(event))) return true;
  Summarize(event);
  return false;
}

bool AuditLog::HasBudget(const AuditEvent& event) const {
  const auto used = used_bytes_.find(PayerOf(event));
  return used == used_bytes_.end() || used->second < kBurstBytes;
}

bool AuditLog::IsRareGroupChange(const AuditEvent& event) {
  if (group_changes_.size() >= kMaxRememberedLogins) group_changes_.clear();
  const std::string key =
      absl::StrCat(HostOfPeer(event.peer), "\n", event.principal, "\n", event.resource);
  return ++group_changes_[key] <= kMaxGroupChanges;
}

void AuditLog::Summarize(const AuditEvent& event) {
  AuditEvent summary{.kind = event.kind,
                     .outcome = "omitted",
                     .principal = event.principal,
                     .method = event.method};
  // A user without a budget must not get further lines by naming other groups.
  if (HasBudget(event) && summaries_.size() < kMaxEvents) summary.resource = event.resource;
  const std::string key =
      absl::StrCat(summary.principal, "\n", summary.method, "\n", summary.resource);
  ++summaries_.try_emplace(key, Repeated{std::move(summary)}).first->second.repeats;
}

bool AuditLog::IsNewLogin(const AuditEvent& event) {
  if (logins_.size() >= kMaxRememberedLogins || clock_.Now() - logins_since_ > kLoginMemory) {
    logins_.clear();
    logins_since_ = clock_.Now();
  }
  return logins_
      .insert(absl::StrCat(event.peer, " ", event.method, " ", event.principal, " ",
                           event.forwarded_for))
      .second;
}

bool AuditLog::IsWithinLimits(const AuditEvent& event) {
  const std::string host = HostOfPeer(event.peer);
  std::string key =
      absl::StrCat(host, "\n", event.principal, "\n", event.method, "\n", event.operation, "\n",
                   event.resource, "\n", event.reason, "\n", event.forwarded_for);
  if (const auto known = repeated_.find(key); known != repeated_.end()) {
    ++known->second.repeats;
    return false;
  }
  const bool is_full = repeated_.size() >= kMaxEvents;
  OfHost& of_host = hosts_[is_full && !hosts_.contains(host) ? "" : host];
  if (is_full || of_host.written >= kMaxEventsOfHost || !HasBudget(event)) {
    ++of_host.omitted;
    return false;
  }
  ++of_host.written;
  repeated_.emplace(std::move(key), Repeated{event});
  return true;
}

void AuditLog::EndPeriod() {
  const MutexLock lock(mutex_);
  for (const auto& [key, repeated] : std::exchange(repeated_, {})) {
    if (repeated.repeats > 0) Write(repeated.event, repeated.repeats);
  }
  for (const auto& [host, of_host] : std::exchange(hosts_, {})) {
    if (of_host.omitted == 0) continue;
    Write({.kind = AuditEvent::Kind::kDenial,
           .outcome = "omitted",
           .peer = host,
           .reason = "there were too many different denials and failed logins"},
          of_host.omitted);
  }
  for (const auto& [key, summary] : std::exchange(summaries_, {}))
    Write(summary.event, summary.repeats);
  for (auto& [payer, bytes] : used_bytes_) bytes -= kBytesPerPeriod;
  std::erase_if(used_bytes_, [](const auto& entry) { return entry.second <= 0; });
  group_periods_ = (group_periods_ + 1) % kGroupPeriods;
  if (group_periods_ == 0) group_changes_.clear();
}

void AuditLog::Write(const AuditEvent& event, int64_t count) {
  const absl::Time now = absl::FromUnixMillis(clock_.WallNow().unix_millis());
  OrderedJson line = {{"time", absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", now, absl::UTCTimeZone())},
                      {"node", node_},
                      {"event", EventName(event.kind)}};
  const std::string address = event.peer.starts_with("ipv") ? event.peer.substr(5) : event.peer;
  const std::pair<const char*, const std::string&> texts[] = {
      {"outcome", event.outcome},
      {"principal", event.principal},
      {"address", address},
      {"listener", event.listener},
      {"client_id", event.client_id},
      {"method", event.method},
      {"operation", event.operation},
      {"resource", event.resource},
      {"reason", event.reason},
      {"subject", event.subject},
      {"certificate_id", event.certificate_id},
      {"forwarded_for", event.forwarded_for}};
  for (const auto& [name, text] : texts) {
    if (!text.empty()) line[name] = text.substr(0, kMaxTextBytes);
  }
  if (count > 1) line["count"] = count;
  const auto parse = [](const std::string& text) {
    OrderedJson value = OrderedJson::parse(text, nullptr, /*allow_exceptions=*/false);
    return value.is_discarded() ? OrderedJson(text) : value;
  };
  if (!event.request.empty()) line["request"] = parse(event.request);
  if (!event.response.empty()) line["response"] = parse(event.response);
  std::string text =
      PrintableJson(line.dump(-1, ' ', false, OrderedJson::error_handler_t::replace));
  const bool is_change = event.kind == AuditEvent::Kind::kChange;
  if (!is_change) used_bytes_[PayerOf(event)] += std::ssize(text);
  sink_(std::move(text), is_change);
}

}  // namespace conclave::security
