#ifndef CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_STORE_H_
#define CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_STORE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "broker/server/link/destination_client.h"
#include "broker/server/link/link_login_files.h"
#include "broker/server/link/source_client_factory.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

// Keeps the logins (credentials for source clusters) of links on one broker. It gets missing ones
// from the other brokers, and erases those that no link uses (docs/decisions/0081-links.md).
//
// Not thread-safe; use it on the executor of `peers`. The references must outlive it.
class LinkLoginStore {
 public:
  // Loads the stored credentials, and blocks while it reads their files.
  LinkLoginStore(LinkLoginFiles files, SourceClientFactory& access, DestinationClient& peers);

  // Returns true if Tick() has nothing to do until the next link is created.
  bool IsIdle() const { return logins_.empty() && !is_dirty_ && !storing_; }
  // Returns the source cluster credentials with this id; nullptr if this broker does not have them.
  const v1::LinkLogin* Find(uint64_t id) const {
    return logins_.contains(id) ? &logins_.at(id) : nullptr;
  }
  // Stores new credentials durably. They are erased unless a link in the metadata uses them within
  // ten minutes.
  Future<absl::Status> Add(uint64_t id, v1::LinkLogin login);
  // Fetches missing credentials from other brokers, and erases unused credentials. Call this
  // regularly, once the metadata of the broker is up to date.
  void Tick(MonotonicTime now);

 private:
  Future<bool> FetchMissing(std::set<uint64_t> used);
  void Changed();

  const LinkLoginFiles files_;
  SourceClientFactory& access_;
  DestinationClient& peers_;
  LinkLoginFiles::Logins logins_;
  // Maps the id of credentials to the time after which the broker erases them if no link uses them.
  std::map<uint64_t, MonotonicTime> kept_until_;
  bool is_dirty_ = false;
  MonotonicTime next_store_at_;
  std::optional<Future<absl::Status>> storing_;
  std::optional<Future<bool>> fetching_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_STORE_H_
