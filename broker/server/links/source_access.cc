#include "broker/server/links/source_access.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void SourceAccess::SetLogins(std::map<uint64_t, v1::LinkLogin> logins) {
  const MutexLock lock(mutex_);
  logins_ = std::move(logins);
}

SourceAccess::Opened SourceAccess::Open(const v1::LinkRecord& link, Executor& executor) const {
  if (link.login_id() == 0) return OpenWith(link, v1::LinkLogin(), executor);
  const MutexLock lock(mutex_);
  if (logins_.contains(link.login_id()))
    return OpenWith(link, logins_.at(link.login_id()), executor);
  return MakeError(v1::NOT_READY,
                   absl::StrCat("the broker has not got the link's login from another broker yet. "
                                "If this lasts, run 'conclave link alter ",
                                link.name(), " --from HOST:PORT --command-config FILE'"));
}

SourceAccess::Opened SourceAccess::OpenWith(const v1::LinkRecord& link, const v1::LinkLogin& login,
                                            Executor& executor) const {
  if (network_ == nullptr)
    return MakeError(v1::INVALID_CONFIG, "this broker has no network for links");
  return std::make_unique<link::SourceCluster>(link, login, *network_, executor);
}

std::shared_ptr<link::RateLimit> SourceAccess::LimitOf(const v1::LinkRecord& link) {
  const MutexLock lock(mutex_);
  std::erase_if(limits_, [](const auto& entry) { return entry.second.expired(); });
  std::shared_ptr<link::RateLimit> limit = limits_[link.id()].lock();
  if (limit == nullptr) limits_[link.id()] = limit = std::make_shared<link::RateLimit>();
  limit->SetRate(link.settings().bytes_per_second());
  return limit;
}

}  // namespace conclave::broker
