#include "broker/server/link/link_login_store.h"

#include <utility>

namespace conclave::broker {

LinkLoginStore::LinkLoginStore(LinkLoginFiles files, SourceClientFactory& access,
                               DestinationClient& peers)
    : files_(std::move(files)), access_(access), peers_(peers), logins_(files_.Load()) {
  access_.SetLogins(logins_);
  // A new directory of the broker has no copy yet.
  is_dirty_ = !logins_.empty();
}

void LinkLoginStore::Changed() {
  access_.SetLogins(logins_);
  is_dirty_ = true;
}

Future<absl::Status> LinkLoginStore::Add(uint64_t id, v1::LinkLogin login) {
  logins_[id] = std::move(login);
  access_.SetLogins(logins_);
  return files_.Store(logins_);
}

void LinkLoginStore::Tick(MonotonicTime now) {
  std::set<uint64_t> used;
  for (const v1::LinkRecord* link : peers_.image().links().All()) used.insert(link->login_id());
  used.erase(0);
  const size_t erased = std::erase_if(logins_, [&](const auto& entry) {
    MonotonicTime& until =
        kept_until_.try_emplace(entry.first, now + Duration::Seconds(600)).first->second;
    if (used.contains(entry.first)) until = now;
    return until < now && kept_until_.erase(entry.first) > 0;
  });
  if (erased > 0) Changed();
  if (!fetching_ || fetching_->is_ready()) fetching_.emplace(FetchMissing(std::move(used)));
  if (storing_ && storing_->is_ready()) {
    if (!storing_->Take().ok()) {
      is_dirty_ = true;
      next_store_at_ = now + Duration::Seconds(30);
    }
    storing_.reset();
  }
  if (!storing_ && now >= next_store_at_ && std::exchange(is_dirty_, false))
    storing_.emplace(files_.Store(logins_));
}

Future<bool> LinkLoginStore::FetchMissing(std::set<uint64_t> used) {
  for (const uint64_t id : used) {
    if (logins_.contains(id)) continue;
    if (std::optional<v1::LinkLogin> login = co_await peers_.FindLogin(id)) {
      logins_[id] = *std::move(login);
      Changed();
    }
  }
  co_return true;
}

}  // namespace conclave::broker
