#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_RULE_GUARD_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_RULE_GUARD_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "common/data/metadata/acl_set.h"
#include "common/data/metadata/quota_set.h"
#include "common/data/metadata/security_metadata.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/method_rule.h"
#include "common/network/rpc/request_context.h"
#include "common/security/access/security_context.h"
#include "common/security/clients/client_meter.h"

namespace conclave::security {

// The one place that decides whether a client may do something, for gRPC, Kafka's protocol and
// HTTP. See CallGuard for the methods. In the mode kLogOnly it records denials but returns OK,
// unless the client is a user of the web console (see kConsoleClientId).
class RuleGuard : public CallGuard {
 public:
  // `shared` and `rule` must outlive this object.
  RuleGuard(SecurityContext& shared, const MethodRule& rule, const RequestContext& client);
  RuleGuard(const RuleGuard&) = delete;
  RuleGuard& operator=(const RuleGuard&) = delete;

  absl::Status CheckItem(std::string_view name) override;
  absl::Status Check(v1::AclOperation operation, v1::ResourceType type,
                     std::string_view name) override;
  bool Allows(v1::AclOperation operation, v1::ResourceType type, std::string_view name) override;
  absl::Status CheckProducer() override;

  absl::Status CheckCall() override;
  absl::Status CheckMessage(const google::protobuf::Message& message) override;
  bool CanBeRevoked() const override { return mode_ != SecurityConfig::Mode::kOpen; }
  bool HaveAclsChanged() override;

  std::optional<int64_t> Quota() override;
  void Charge(size_t bytes) override;
  Duration ThrottleTime() override { return TakeFromQuota(0); }
  Duration ChargeRequest() override;
  std::optional<Duration> ChargeConnection() override;

  void CountRequest(const google::protobuf::Message& request,
                    std::span<const Buffer> payloads) const override {
    if (meter_) meter_->CountRequest(request, payloads);
  }
  void CountResponse(const google::protobuf::Message& response,
                     std::span<const Buffer> payloads) const override {
    if (meter_) meter_->CountResponse(response, payloads);
  }
  void CountFailure() const override {
    if (meter_) meter_->CountFailure();
  }
  void Count(const ClientCounts& counts) const override {
    if (meter_) meter_->Count(counts);
  }

  AuditOutcome BeginAudit(const google::protobuf::Message& request) override;

 private:
  // Fetches the metadata again if it has changed.
  void Refresh();
  // Returns why the client is not logged in now; OK if it is.
  absl::Status LoginState();
  absl::Status CheckRole();
  // Refuses an ordinary user's request if it is too large, or if the user has added too many bytes
  // to the audit log.
  absl::Status CheckSize(const google::protobuf::Message& message);
  AclSet::Request RequestFor(v1::AclOperation operation, v1::ResourceType type,
                             std::string_view name) const;
  absl::Status DenyByAcls(const AclSet::Request& request);
  // Writes a denial to the audit log. Returns `error` if security is enforced, and OK otherwise.
  absl::Status Deny(absl::Status error, AuditEvent event = {AuditEvent::Kind::kDenial});
  Duration TakeFromQuota(size_t bytes);

  SecurityContext& shared_;
  const MethodRule& rule_;
  RequestContext client_;
  const std::string host_;
  // The security mode (open, log-only or enforced) that applies to this client.
  const SecurityConfig::Mode mode_;
  // Updates the client statistics; absent if these requests are not counted. It refers to the texts
  // in `client_` and `host_`.
  std::optional<ClientMeter> meter_;

  // The version of the PolicyStore from which the following fields were cached.
  uint64_t version_ = 0;
  std::optional<SecurityMetadata> security_;
  std::optional<QuotaSet::Limit> quota_;
  // The PolicyStore version at which `request_quota_` was cached. ChargeRequest() fills that cache
  // lazily, because most guards never need it.
  uint64_t request_quota_version_ = 0;
  std::optional<QuotaSet::Limit> request_quota_;
  bool is_password_current_ = false;
  bool is_certificate_revoked_ = false;
  std::vector<std::string> memberships_;
  // The PolicyStore version at the last call of HaveAclsChanged().
  uint64_t reported_version_;
  // CheckCall() does not log the same caller again before this time.
  MonotonicTime next_log_;
  // The number of denials with a detailed error message since the last message of the client.
  int explained_denials_ = 0;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_RULE_GUARD_H_
