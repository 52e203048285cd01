#include "common/security/audit/audit_log.h"

#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "common/bytes/printable.h"
#include "common/config/ip_address.h"

namespace conclave::security {
namespace {

using OrderedJson = nlohmann::ordered_json;

constexpr size_t kMaxTextBytes = 512;
// Clients reuse their ports, so the log forgets the known connections after this time, or when
// there are this many.
constexpr Duration kLoginMemory = Duration::Seconds(3600);
constexpr size_t kMaxRememberedLogins = 50'000;

const char* EventName(AuditEvent::Kind kind) {
  if (kind == AuditEvent::Kind::kChange) return "change";
  return kind == AuditEvent::Kind::kDenial ? "denial" : "login";
}

}  // namespace

void AuditLog::Record(const AuditEvent& event) {
  const MutexLock lock(mutex_);
  const bool is_due =
      event.kind == AuditEvent::Kind::kChange ||
      (event.kind == AuditEvent::Kind::kLogin ? IsNewLogin(event) : IsWithinLimits(event));
  if (is_due) Write(event, 1);
}

bool AuditLog::IsNewLogin(const AuditEvent& event) {
  if (logins_.size() >= kMaxRememberedLogins || clock_.Now() - logins_since_ > kLoginMemory) {
    logins_.clear();
    logins_since_ = clock_.Now();
  }
  return logins_.insert(absl::StrCat(event.peer, " ", event.method, " ", event.principal)).second;
}

bool AuditLog::IsWithinLimits(const AuditEvent& event) {
  const std::string host = HostOfPeer(event.peer);
  std::string key = absl::StrCat(host, "\n", event.principal, "\n", event.method, "\n",
                                 event.operation, "\n", event.resource, "\n", event.reason);
  if (const auto known = repeated_.find(key); known != repeated_.end()) {
    ++known->second.repeats;
    return false;
  }
  const bool is_full = repeated_.size() >= kMaxEvents;
  OfHost& of_host = hosts_[is_full && !hosts_.contains(host) ? "" : host];
  if (is_full || of_host.written >= kMaxEventsOfHost) {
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
}

void AuditLog::Write(const AuditEvent& event, int64_t count) {
  const absl::Time now = absl::FromUnixMillis(clock_.WallNow().unix_millis());
  OrderedJson line = {{"time", absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", now, absl::UTCTimeZone())},
                      {"node", node_},
                      {"event", EventName(event.kind)}};
  const std::string address = event.peer.starts_with("ipv") ? event.peer.substr(5) : event.peer;
  const std::pair<const char*, const std::string&> texts[] = {
      {"outcome", event.outcome},     {"principal", event.principal}, {"address", address},
      {"listener", event.listener},   {"client_id", event.client_id}, {"method", event.method},
      {"operation", event.operation}, {"resource", event.resource},   {"reason", event.reason}};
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
  sink_(PrintableJson(line.dump(-1, ' ', false, OrderedJson::error_handler_t::replace)),
        event.kind == AuditEvent::Kind::kChange);
}

}  // namespace conclave::security
