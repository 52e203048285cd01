#include "broker/kafka/exchange/connection_access.h"

#include "common/base/error/error.h"
#include "common/network/rpc/method_rule.h"

namespace conclave::kafka {
namespace {

// The ACL operations that Kafka defines for each type of resource. Each bit is one operation.
constexpr int32_t kTopicOperations = 0b1101'1111'1000;
constexpr int32_t kGroupOperations = 0b1101'0100'1000;
constexpr int32_t kClusterOperations = 0b1'1111'1010'0000;

}  // namespace

void ConnectionAccess::SetClientId(std::string id) {
  if (id == client_.client_id) return;
  client_.client_id = std::move(id);
  guards_ = {};
}

void ConnectionAccess::SetLogin(Login login, MonotonicTime ends) {
  client_.login = std::move(login);
  login_ends_ = ends;
  guards_ = {};
}

CallGuard& ConnectionAccess::GuardOf(v1::QuotaKind quota) {
  static const auto* const kRules = new std::array{
      MethodRule::AnyUser("Kafka"), MethodRule::AnyUser("Produce", v1::QUOTA_KIND_PRODUCE),
      MethodRule::AnyUser("Fetch", v1::QUOTA_KIND_FETCH)};
  std::shared_ptr<CallGuard>& guard = guards_[quota];
  if (guard == nullptr) guard = gate_.GuardOf((*kRules)[quota], client_);
  return *guard;
}

absl::Status ConnectionAccess::CheckLogin(MonotonicTime now) {
  if (now < login_ends_) return GuardOf(v1::QUOTA_KIND_NONE).CheckCall();
  return MakeError(v1::LOGIN_EXPIRED,
                   "the client has not logged in again before its token expired, or within "
                   "connections.max.reauth.ms");
}

Duration ConnectionAccess::ThrottleTime(ApiKey key) {
  if (key != ApiKey::kProduce && key != ApiKey::kFetch) return Duration();
  return GuardOf(key == ApiKey::kProduce ? v1::QUOTA_KIND_PRODUCE : v1::QUOTA_KIND_FETCH)
      .ThrottleTime();
}

int32_t ConnectionAccess::AuthorizedOperations(v1::ResourceType type, std::string_view name) {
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
