#include "broker/server/link/source_client_factory.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::broker {

void SourceClientFactory::SetLogins(std::map<uint64_t, v1::LinkLogin> logins) {
  const MutexLock lock(mutex_);
  logins_ = std::move(logins);
}

SourceClientFactory::Opened SourceClientFactory::Open(const v1::LinkRecord& link,
                                                      Executor& executor) const {
  if (link.login_id() == 0) return OpenWith(link, v1::LinkLogin(), executor);
  const MutexLock lock(mutex_);
  if (logins_.contains(link.login_id()))
    return OpenWith(link, logins_.at(link.login_id()), executor);
  return MakeError(v1::NOT_READY,
                   "the broker has not got the link's login from another broker yet. "
                   "If this lasts, run 'conclave link alter ",
                   link.name(), " --from HOST:PORT --command-config FILE'");
}

SourceClientFactory::Opened SourceClientFactory::OpenWith(const v1::LinkRecord& link,
                                                          const v1::LinkLogin& login,
                                                          Executor& executor) const {
  if (network_ == nullptr)
    return MakeError(v1::INVALID_CONFIG, "this broker has no network for links");
  return std::make_unique<link::SourceClient>(link, login, *network_, executor);
}

std::shared_ptr<link::FetchRateLimiter> SourceClientFactory::LimitOf(const v1::LinkRecord& link) {
  const MutexLock lock(mutex_);
  std::erase_if(limits_, [](const auto& entry) { return entry.second.expired(); });
  std::shared_ptr<link::FetchRateLimiter> limit = limits_[link.id()].lock();
  if (limit == nullptr) limits_[link.id()] = limit = std::make_shared<link::FetchRateLimiter>();
  limit->SetRate(link.settings().bytes_per_second());
  return limit;
}

}  // namespace conclave::broker
