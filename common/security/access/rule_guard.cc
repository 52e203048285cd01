#include "common/security/access/rule_guard.h"

#include <google/protobuf/message.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/ip_address.h"
#include "common/data/metadata/acl.h"
#include "common/security/access/audited_json.h"
#include "common/security/access/console_client_id.h"
#include "common/security/access/request_size.h"
#include "common/security/scram/scram_keys.h"
#include "conclave/v1/group.pb.h"

namespace conclave::security {
namespace {

using Mode = SecurityConfig::Mode;

// An idle client may send a burst of its quota for this many seconds.
constexpr double kQuotaBurstSeconds = 0.25;
// As in Kafka, the quotas for requests and connections delay a client by at most this time.
constexpr Duration kLongestQuotaPause = Duration::Seconds(1);
// These limits ensure that a user who may not alter the cluster needs hours to push older lines out
// of the audit log.
constexpr size_t kMaxAuditedRequestBytes = 1 << 20;
constexpr size_t kMaxAuditedGroupRequestBytes = 64 << 10;
constexpr double kAuditBurstBytes = 8 << 20;
constexpr double kAuditBytesPerSecond = 16 << 10;
// After this many denials in one request, further denials get only a short text.
constexpr int kMaxExplainedDenials = 100;

std::string UserOf(const Login& login) {
  return login.principal.substr(login.principal.find(':') + 1);
}

std::string SubjectOf(const Login& login) {
  return login.subject.substr(login.subject.find(':') + 1);
}

// Returns false for the requests of nodes, and for the parts of a request. In a cluster without
// logins, only the method shows that the caller is a node.
bool IsRequestOfClient(const MethodRule& rule, const Login& login) {
  if (login.node || rule.is_part() || rule.access().callers() != v1::AccessRule::USERS)
    return false;
  return login.proof != Login::Proof::kNone || rule.name() != "DescribeBroker";
}

// Takes one token, and returns how long the client must wait for it. A wait above
// kLongestQuotaPause does not grow, so that a client is served normally soon after it has slowed
// down.
template <class Key>
Duration TakeOne(RateBuckets<Key>& buckets, const Key& key, int64_t per_second, MonotonicTime now) {
  const auto rate = static_cast<double>(per_second);
  const Duration debt = buckets.Take(key, {rate, rate}, 1, now);
  if (debt > kLongestQuotaPause) buckets.Take(key, {rate, rate}, -1, now);
  return debt;
}

// A console without logins must go on working while its cluster is being secured.
Mode ModeFor(const RequestContext& client, Mode mode_of_node) {
  const bool is_console_user =
      client.client_id == kConsoleClientId && client.login.proof != Login::Proof::kNone;
  return mode_of_node == Mode::kLogOnly && is_console_user ? Mode::kEnforced : mode_of_node;
}

v1::ErrorCode DenialCodeOf(v1::ResourceType type) {
  if (type == v1::RESOURCE_TYPE_TOPIC) return v1::TOPIC_AUTHORIZATION_FAILED;
  if (type == v1::RESOURCE_TYPE_TRANSACTIONAL_ID) return v1::TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  return type == v1::RESOURCE_TYPE_GROUP ? v1::GROUP_AUTHORIZATION_FAILED
                                         : v1::CLUSTER_AUTHORIZATION_FAILED;
}

// Returns a name as one argument of a shell command. An unusual name is replaced, because an
// administrator may paste the command, and the client has chosen the name.
std::string AsArgument(std::string_view name) {
  constexpr std::string_view kSafe =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@";
  const bool is_safe = !name.empty() && name.size() <= 255 &&
                       name.find_first_not_of(kSafe) == std::string_view::npos;
  return is_safe ? std::string(name) : "NAME";
}

// A request that members of a group send in their normal work, and that operators use, too.
struct GroupRequest {
  const std::string& group;
  bool is_from_member;
};

std::optional<GroupRequest> AsGroupRequest(const google::protobuf::Message& message) {
  if (const auto* commit = dynamic_cast<const v1::CommitOffsetsRequest*>(&message))
    return GroupRequest{commit->group(),
                        !commit->member_id().empty() && commit->member_epoch() >= 0};
  const auto* leave = dynamic_cast<const v1::LeaveGroupRequest*>(&message);
  if (leave == nullptr) return std::nullopt;
  return GroupRequest{leave->group(),
                      leave->members_size() == 1 && !leave->members(0).member_id().empty()};
}

// Counts the bytes that the changes of a user add to the audit log, and returns the user's debt.
Duration ChargeAudit(SecurityContext& shared, const Login& login, size_t bytes) {
  return shared.quotas.Take({v1::QUOTA_KIND_NONE, {login.principal, std::nullopt}},
                            {kAuditBytesPerSecond, kAuditBurstBytes}, static_cast<double>(bytes),
                            shared.clock.Now());
}

}  // namespace

RuleGuard::RuleGuard(SecurityContext& shared, const MethodRule& rule, const RequestContext& client)
    : shared_(shared),
      rule_(rule),
      client_{.login = client.login,
              .client_id = client.client_id,
              .library = client.library,
              .listener = client.listener,
              .peer = client.peer,
              .forwarded_for = client.forwarded_for},
      host_(HostOfPeer(client.peer)),
      mode_(ModeFor(client, shared.mode)),
      reported_version_(shared.policy.version()) {
  if (!shared.counts_clients || !IsRequestOfClient(rule, client.login)) return;
  // Without logins, any client can claim to forward a request with very long names.
  constexpr size_t kMaxNameBytes = 256;
  const std::string_view principal = client_.login.principal;
  meter_.emplace(
      shared.clients, shared.clock,
      ClientKeyView{.user = principal.substr(principal.find(':') + 1, kMaxNameBytes),
                    .client_id = std::string_view(client_.client_id).substr(0, kMaxNameBytes),
                    .address = std::string_view(host_).substr(0, kMaxNameBytes),
                    .library = client_.library.text(),
                    .is_kafka = client.is_kafka});
}

void RuleGuard::Refresh() {
  const uint64_t version = shared_.policy.version();
  if (std::exchange(version_, version) == version) return;
  security_ = shared_.policy.Get();
  const Login& login = client_.login;
  if (login.node) return;
  quota_ = security_->quotas->Find(UserOf(login), client_.client_id, rule_.access().quota(),
                                   SubjectOf(login));
  memberships_ = MembershipsOf(
      *security_->users, login.principal,
      login.token_groups ? std::span(*login.token_groups) : std::span<const std::string>());
  is_certificate_revoked_ =
      login.certificate != nullptr && security_->revocations->Contains(login.certificate->id);
  if (login.proof != Login::Proof::kPassword) return;
  const v1::User* user = security_->users->Find(UserOf(login));
  is_password_current_ =
      user != nullptr && std::ranges::any_of(user->credentials(), [&](const auto& each) {
        return AreSecretsEqual(each.stored_key(), login.password_key);
      });
}

absl::Status RuleGuard::LoginState() {
  Refresh();
  const Login& login = client_.login;
  const auto ended = [&](const char* why) {
    return MakeError(v1::LOGIN_EXPIRED, "the login of ", login.principal, " has ended, because ",
                     why);
  };
  if (is_certificate_revoked_) return ended("its certificate has been revoked");
  switch (login.proof) {
    case Login::Proof::kNone:
      return MakeError(v1::AUTHENTICATION_FAILED,
                       "this cluster needs a login. Give the client a certificate, a user and a "
                       "password, or a token; see docs/security.md");
    case Login::Proof::kCertificate:
      if (login.certificate->is_valid()) break;
      return ended("its certificate has expired or is not trusted any more");
    case Login::Proof::kPassword:
      if (is_password_current_) break;
      return ended("its password was changed or removed");
    case Login::Proof::kToken:
      if (login.is_token_key_trusted != nullptr && !*login.is_token_key_trusted)
        return ended("the key that has signed its token is not trusted any more");
      if (shared_.clock.WallNow() < login.token_expiry) break;
      return ended("its token has expired");
    case Login::Proof::kForwarded:
      break;
  }
  return absl::OkStatus();
}

absl::Status RuleGuard::Deny(absl::Status error, AuditEvent event) {
  const bool is_enforced = mode_ == Mode::kEnforced;
  ++shared_.denials;
  event.outcome = is_enforced ? "denied" : "would-deny";
  event.method = rule_.name();
  if (event.reason.empty()) event.reason = std::string(error.message());
  shared_.Audit(std::move(event), client_);
  return is_enforced ? std::move(error) : absl::OkStatus();
}

AclSet::Request RuleGuard::RequestFor(v1::AclOperation operation, v1::ResourceType type,
                                      std::string_view name) const {
  return {client_.login.principal,
          host_,
          operation,
          type,
          type == v1::RESOURCE_TYPE_CLUSTER ? kClusterResource : name,
          client_.login.subject,
          memberships_};
}

absl::Status RuleGuard::DenyByAcls(const AclSet::Request& request) {
  if (absl::Status outdated = shared_.policy.outdated(); !outdated.ok()) {
    return mode_ == Mode::kEnforced ? outdated : absl::OkStatus();
  }
  if (explained_denials_ == kMaxExplainedDenials) {
    return Deny(MakeError(DenialCodeOf(request.type), "the user lacks the permission"),
                {.kind = AuditEvent::Kind::kDenial, .reason = "further items of one request"});
  }
  ++explained_denials_;
  const std::optional<v1::Acl> acl = security_->acls->Decide(request);
  const std::string operation = OperationName(request.operation);
  const std::string resource = DescribeResource(request.type, request.name);
  // A client that looks for a coordinator usually wants to join the group or to write, so the hint
  // names the permission for that.
  std::string wanted = operation;
  if (!acl && rule_.name() == "FindCoordinator") wanted = "read";
  if (!acl && rule_.name() == "FindTransactionCoordinator") wanted = "write";
  const std::string arguments =
      absl::StrCat(" --user ", AsArgument(UserOf(client_.login)), " --operation ", wanted, " --",
                   ResourceTypeName(request.type),
                   request.type == v1::RESOURCE_TYPE_CLUSTER ? "" : " " + AsArgument(request.name));
  std::string advice =
      acl ? "An ACL denies it; an administrator can see which with 'conclave acl explain" +
                arguments
          : "An administrator can allow it with 'conclave acl create" + arguments;
  if (acl && acl->principal() == client_.login.subject) {
    advice = absl::StrCat("An ACL for the subject of its certificate, ", acl->principal(),
                          ", denies it; an administrator can see it with 'conclave acl list");
  }
  if (acl && acl->principal().starts_with(kTokenGroupPrefix)) {
    const bool is_member = std::ranges::count(memberships_, acl->principal()) > 0;
    advice = absl::StrCat(
        "An ACL for ", acl->principal(), " denies it",
        is_member ? "" : ", because the token lists no groups or the node lacks oidc.groups.claim",
        "; an administrator can see it with 'conclave acl list");
  }
  const char* more =
      !acl && rule_.name() == "GetMetadata"
          ? ". A producer needs the operation write instead, and a consumer needs read"
          : "";
  // If a token lacks the claim with its groups, its only group has an empty name.
  const char* groups = !acl && std::ranges::count(memberships_, kTokenGroupPrefix) > 0
                           ? ". No ACL for a group can allow it, because oidc.groups.claim names "
                             "no claim of the token"
                           : "";
  return Deny(
      MakeError(DenialCodeOf(request.type), client_.login.principal, " lacks the permission ",
                operation, " on ", resource, ". ", advice, "'", more, groups),
      {.kind = AuditEvent::Kind::kDenial,
       .operation = operation,
       .resource = absl::StrCat(ResourceTypeName(request.type), ":",
                                std::string(request.name.substr(0, 255))),
       .reason = acl ? ToText(*acl) : "no ACL allows it"});
}

absl::Status RuleGuard::Check(v1::AclOperation operation, v1::ResourceType type,
                              std::string_view name) {
  if (mode_ == Mode::kOpen) return absl::OkStatus();
  // CheckCall() writes this error to the audit log.
  if (absl::Status login = LoginState(); !login.ok())
    return mode_ == Mode::kEnforced ? login : absl::OkStatus();
  const AclSet::Request request = RequestFor(operation, type, name);
  if (client_.login.is_admin || security_->acls->Allows(request)) return absl::OkStatus();
  return DenyByAcls(request);
}

absl::Status RuleGuard::CheckItem(std::string_view name) {
  return Check(rule_.access().operation(), rule_.access().resource(), name);
}

bool RuleGuard::Allows(v1::AclOperation operation, v1::ResourceType type, std::string_view name) {
  if (mode_ != Mode::kEnforced) return true;
  return LoginState().ok() &&
         (client_.login.is_admin || security_->acls->Allows(RequestFor(operation, type, name)));
}

absl::Status RuleGuard::CheckProducer() {
  if (mode_ == Mode::kOpen) return absl::OkStatus();
  Refresh();
  if (security_->acls->AllowsSome(RequestFor(v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TOPIC, "")))
    return absl::OkStatus();
  const absl::Status allowed =
      Check(v1::ACL_OPERATION_IDEMPOTENT_WRITE, v1::RESOURCE_TYPE_CLUSTER, "");
  if (ErrorCodeOf(allowed) != v1::CLUSTER_AUTHORIZATION_FAILED) return allowed;
  return MakeError(v1::CLUSTER_AUTHORIZATION_FAILED, client_.login.principal,
                   " may not write to any topic. An administrator can allow it with "
                   "'conclave acl create --user ",
                   AsArgument(UserOf(client_.login)),
                   " --producer --topic NAME'. If such an ACL exists, another one "
                   "denies the writes; 'conclave acl list' shows all");
}

absl::Status RuleGuard::CheckRole() {
  const v1::AccessRule::Callers callers = rule_.access().callers();
  const NodeRole role =
      callers == v1::AccessRule::BROKERS ? NodeRole::kBroker : NodeRole::kController;
  const std::optional<NodeName>& node = client_.login.node;
  const bool is_for_all_nodes = callers == v1::AccessRule::NODES;
  if (callers == v1::AccessRule::USERS || (node && (is_for_all_nodes || node->role == role)))
    return absl::OkStatus();
  return MakeError(v1::CLUSTER_AUTHORIZATION_FAILED, "only a ",
                   is_for_all_nodes ? "node" : RoleName(role), " of this cluster may call ",
                   rule_.name(), ", but the caller is ", client_.login.principal);
}

absl::Status RuleGuard::CheckCall() {
  if (mode_ == Mode::kOpen) return absl::OkStatus();
  absl::Status caller = LoginState();
  if (caller.ok()) caller = CheckRole();
  // In the mode kLogOnly, the stream stays open, and each message leads here. The log must not get
  // a line for each.
  if (!caller.ok() && mode_ == Mode::kLogOnly && shared_.clock.Now() < next_log_)
    return absl::OkStatus();
  if (!caller.ok()) {
    next_log_ = shared_.clock.Now() + AuditLog::kPeriod;
    return Deny(std::move(caller));
  }
  const v1::AccessRule& access = rule_.access();
  return access.resource() == v1::RESOURCE_TYPE_CLUSTER && !access.each_item() ? CheckItem("")
                                                                               : absl::OkStatus();
}

absl::Status RuleGuard::CheckSize(const google::protobuf::Message& message) {
  const absl::Status count = CheckItemCount(message);
  if (!count.ok() && !Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_CLUSTER, ""))
    return count;
  // The audit log limits the lines for groups itself, because a commit must not be refused.
  if (!rule_.access().audited() || AsGroupRequest(message) ||
      Allows(v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_CLUSTER, ""))
    return absl::OkStatus();
  if (message.ByteSizeLong() > kMaxAuditedRequestBytes) {
    return MakeError(v1::INVALID_REQUEST,
                     "the request has more than 1 MiB; send several smaller requests");
  }
  if (ChargeAudit(shared_, client_.login, 0) <= Duration()) return absl::OkStatus();
  return Deny(MakeError(v1::OVERLOADED, client_.login.principal,
                        " has asked for so many changes that they would fill the "
                        "audit log; try again later"));
}

absl::Status RuleGuard::CheckMessage(const google::protobuf::Message& message) {
  if (mode_ == Mode::kOpen) return absl::OkStatus();
  explained_denials_ = 0;
  RETURN_IF_ERROR(CheckCall());
  RETURN_IF_ERROR(CheckSize(message));
  if (const auto name = rule_.ResourceNameIn(message)) return CheckItem(*name);
  const std::optional<int32_t> id = rule_.NodeIdIn(message);
  const std::optional<NodeName>& node = client_.login.node;
  if (!id || !node || node->id == *id) return absl::OkStatus();
  return Deny(MakeError(v1::CLUSTER_AUTHORIZATION_FAILED, "the caller claims the id ", *id,
                        ", but has the certificate of ", RoleName(node->role), " ", node->id));
}

bool RuleGuard::HaveAclsChanged() {
  const uint64_t version = shared_.policy.version();
  return std::exchange(reported_version_, version) != version;
}

std::optional<int64_t> RuleGuard::Quota() {
  if (rule_.access().quota() == v1::QUOTA_KIND_NONE) return std::nullopt;
  Refresh();
  return quota_ ? std::optional(quota_->per_second) : std::nullopt;
}

Duration RuleGuard::TakeFromQuota(size_t bytes) {
  if (!Quota()) return Duration();
  const auto rate = static_cast<double>(quota_->per_second);
  return shared_.quotas.Take({rule_.access().quota(), quota_->shared_by},
                             {rate, rate * kQuotaBurstSeconds}, static_cast<double>(bytes),
                             shared_.clock.Now());
}

void RuleGuard::Charge(size_t bytes) {
  if (TakeFromQuota(bytes) <= Duration()) return;
  ++(rule_.access().quota() == v1::QUOTA_KIND_PRODUCE ? shared_.throttled_produces
                                                      : shared_.throttled_fetches);
  Count({.throttled = 1});
}

Duration RuleGuard::ChargeRequest() {
  const Login& login = client_.login;
  if (login.is_admin || rule_.is_administrative() || !IsRequestOfClient(rule_, login))
    return Duration();
  Refresh();
  if (security_->quotas->size() == 0) return Duration();
  if (std::exchange(request_quota_version_, version_) != version_) {
    request_quota_ =
        security_->quotas->FindForRequests(UserOf(login), client_.client_id, SubjectOf(login));
  }
  if (!request_quota_) return Duration();
  const Duration debt = TakeOne(shared_.request_quotas, request_quota_->shared_by,
                                request_quota_->per_second, shared_.clock.Now());
  if (debt <= Duration()) return Duration();
  ++shared_.throttled_requests;
  Count({.throttled = 1});
  return std::min(debt, kLongestQuotaPause);
}

std::optional<Duration> RuleGuard::ChargeConnection() {
  Refresh();
  const std::optional<int64_t> limit = security_->quotas->FindForConnections(host_);
  if (!limit) return Duration();
  const Duration debt = TakeOne(shared_.connection_quotas, host_, *limit, shared_.clock.Now());
  if (debt > Duration()) ++shared_.throttled_connections;
  if (debt <= kLongestQuotaPause) return debt;
  ++shared_.refused_connections;
  return std::nullopt;
}

CallGuard::AuditOutcome RuleGuard::BeginAudit(const google::protobuf::Message& request) {
  if (shared_.audit == nullptr) return nullptr;
  const std::optional<GroupRequest> of_group = AsGroupRequest(request);
  if (of_group && of_group->is_from_member) return nullptr;
  const std::string group = of_group ? "group:" + of_group->group.substr(0, 255) : "";
  const bool has_details = !of_group || request.ByteSizeLong() <= kMaxAuditedGroupRequestBytes;
  return [&shared = shared_, client = client_, method = rule_.name(), group, has_details,
          request = has_details ? AuditedJson(request) : ""](
             const absl::Status& status, const google::protobuf::Message* response) {
    // The audit log skips this attempt, because it changed nothing and the client will repeat
    // it.
    if (IsRetriable(status) && HasNoEffect(ErrorCodeOf(status))) return;
    std::string answer = response == nullptr || !has_details ? "" : AuditedJson(*response);
    constexpr size_t kOtherBytesOfLine = 512;
    if (group.empty())
      ChargeAudit(shared, client.login, request.size() + answer.size() + kOtherBytesOfLine);
    shared.Audit(
        {.kind = group.empty() ? AuditEvent::Kind::kChange : AuditEvent::Kind::kGroupChange,
         .outcome = status.ok()                        ? "answered"
                    : HasNoEffect(ErrorCodeOf(status)) ? "failed"
                                                       : "unknown",
         .method = method,
         .resource = group,
         .reason = status.ok() ? "" : Describe(status),
         .request = request,
         .response = std::move(answer)},
        client);
  };
}

}  // namespace conclave::security
