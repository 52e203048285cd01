#include "broker/kafka/exchange/connection_auth_state.h"

#include <algorithm>

#include "common/base/error/error.h"
#include "common/network/rpc/method_rule.h"

namespace conclave::kafka {
namespace {

// The ACL operations that Kafka defines for each type of resource. Each bit is one operation.
constexpr int32_t kTopicOperations = 0b1101'1111'1000;
constexpr int32_t kGroupOperations = 0b1101'0100'1000;
constexpr int32_t kClusterOperations = 0b1'1111'1010'0000;
// A client needs fewer requests than this to learn the versions and to log in.
constexpr int64_t kMaxHandshakeRequests = 8;

bool IsHandshake(ApiKey key) {
  return key == ApiKey::kApiVersions || key == ApiKey::kSaslHandshake ||
         key == ApiKey::kSaslAuthenticate;
}

// An operator must be able to correct a quota that is too low.
bool ManagesQuotas(ApiKey key) {
  return key == ApiKey::kAlterClientQuotas || key == ApiKey::kDescribeClientQuotas;
}

}  // namespace

void ConnectionAuthState::SetClientId(std::string id) {
  if (id == client_.client_id) return;
  client_.client_id = std::move(id);
  guards_ = {};
}

void ConnectionAuthState::SetLibrary(const LibraryName& library) {
  client_.library = library;
  guards_ = {};
}

void ConnectionAuthState::SetLogin(Login login, MonotonicTime ends) {
  client_.login = std::move(login);
  login_ends_ = ends;
  guards_ = {};
}

CallGuard& ConnectionAuthState::GuardOf(v1::QuotaKind quota) {
  static const auto* const kRules = new std::array{
      MethodRule::AnyUser("Kafka"), MethodRule::AnyUser("Produce", v1::QUOTA_KIND_PRODUCE),
      MethodRule::AnyUser("Fetch", v1::QUOTA_KIND_FETCH)};
  std::shared_ptr<CallGuard>& guard = guards_[quota];
  if (guard == nullptr) guard = gate_.GuardOf((*kRules)[quota], client_);
  return *guard;
}

absl::Status ConnectionAuthState::CheckLogin(MonotonicTime now) {
  if (now < login_ends_) return GuardOf(v1::QUOTA_KIND_NONE).CheckCall();
  return MakeError(v1::LOGIN_EXPIRED,
                   "the client has not logged in again before its token expired, or within "
                   "connections.max.reauth.ms");
}

Duration ConnectionAuthState::ThrottleTime(ApiKey key) {
  if (key != ApiKey::kProduce && key != ApiKey::kFetch) return Duration();
  return GuardOf(key == ApiKey::kProduce ? v1::QUOTA_KIND_PRODUCE : v1::QUOTA_KIND_FETCH)
      .ThrottleTime();
}

Duration ConnectionAuthState::PauseBefore(ApiKey key, MonotonicTime now) const {
  if (!paused_until_ || ManagesQuotas(key)) return Duration();
  return std::max(*paused_until_ - now, Duration());
}

absl::Status ConnectionAuthState::ChargeConnection(MonotonicTime now) {
  const std::optional<Duration> pause = GuardOf(v1::QUOTA_KIND_NONE).ChargeConnection();
  if (pause == Duration()) return absl::OkStatus();
  if (handshake_counts_) ++handshake_counts_->throttled;
  if (pause) {
    paused_until_ = now + *pause;
    return absl::OkStatus();
  }
  FlushCounts();
  return MakeError(v1::OVERLOADED,
                   "its address opens more connections than its quota allows. Let the client keep "
                   "its connections open, or raise the limit with 'conclave quota set --ip'");
}

void ConnectionAuthState::ChargeRequest(ApiKey key, MonotonicTime now) {
  if (handshake_counts_ && IsHandshake(key) &&
      handshake_counts_->requests < kMaxHandshakeRequests) {
    ++handshake_counts_->requests;
    return;
  }
  FlushCounts();
  CallGuard& guard = GuardOf(v1::QUOTA_KIND_NONE);
  guard.Count({.requests = 1});
  const Duration pause = guard.ChargeRequest();
  if (pause > Duration()) paused_until_ = now + pause;
}

void ConnectionAuthState::CountError() {
  if (handshake_counts_) {
    ++handshake_counts_->errors;
  } else {
    GuardOf(v1::QUOTA_KIND_NONE).Count({.errors = 1});
  }
}

void ConnectionAuthState::FlushCounts() {
  if (handshake_counts_) GuardOf(v1::QUOTA_KIND_NONE).Count(*handshake_counts_);
  handshake_counts_.reset();
}

int32_t ConnectionAuthState::AuthorizedOperations(v1::ResourceType type, std::string_view name) {
  int32_t bits = kClusterOperations;
  if (type != v1::RESOURCE_TYPE_CLUSTER)
    bits = type == v1::RESOURCE_TYPE_TOPIC ? kTopicOperations : kGroupOperations;
  for (int operation = 0; operation <= v1::AclOperation_MAX; ++operation) {
    const int32_t bit = 1 << operation;
    if ((bits & bit) != 0 &&
        !permissions().Allows(static_cast<v1::AclOperation>(operation), type, name))
      bits &= ~bit;
  }
  return bits;
}

}  // namespace conclave::kafka
