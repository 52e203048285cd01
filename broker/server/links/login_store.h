#ifndef CONCLAVE_BROKER_SERVER_LINKS_LOGIN_STORE_H_
#define CONCLAVE_BROKER_SERVER_LINKS_LOGIN_STORE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "broker/server/links/link_caller.h"
#include "broker/server/links/login_files.h"
#include "broker/server/links/source_access.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::broker {

// Keeps the logins of links on one broker. It gets missing ones from the other brokers, and erases
// those that no link uses (docs/decisions/0081-links.md).
//
// Not thread-safe; use it on the executor of `peers`. The references must outlive it.
class LoginStore {
 public:
  // Blocks while it reads the files.
  LoginStore(LoginFiles files, SourceAccess& access, LinkCaller& peers);

  // Returns true if Tick() has nothing to do until the next link is created.
  bool IsIdle() const { return logins_.empty() && !is_dirty_ && !storing_; }
  // Returns nullptr if the broker lacks the login.
  const v1::LinkLogin* Find(uint64_t id) const {
    return logins_.contains(id) ? &logins_.at(id) : nullptr;
  }
  // Stores a new login durably. The metadata must begin to use it within ten minutes.
  Future<absl::Status> Add(uint64_t id, v1::LinkLogin login);
  // Call this regularly, once the metadata of the broker is up to date.
  void Tick(MonotonicTime now);

 private:
  Future<bool> FetchMissing(std::set<uint64_t> used);
  void Changed();

  const LoginFiles files_;
  SourceAccess& access_;
  LinkCaller& peers_;
  LoginFiles::Logins logins_;
  // The broker erases a login after this time if no link uses it.
  std::map<uint64_t, MonotonicTime> kept_until_;
  bool is_dirty_ = false;
  MonotonicTime next_store_at_;
  std::optional<Future<absl::Status>> storing_;
  std::optional<Future<bool>> fetching_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINKS_LOGIN_STORE_H_
