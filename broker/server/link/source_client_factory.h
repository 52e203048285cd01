#ifndef CONCLAVE_BROKER_SERVER_LINK_SOURCE_CLIENT_FACTORY_H_
#define CONCLAVE_BROKER_SERVER_LINK_SOURCE_CLIENT_FACTORY_H_

#include <cstdint>
#include <map>
#include <memory>

#include "absl/status/statusor.h"
#include "broker/link/connection/source_network.h"
#include "broker/link/source/fetch_rate_limiter.h"
#include "broker/link/source/source_client.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

// Holds what all threads of a broker need to reach the sources of links: the network, the logins
// and the rate limits. Thread-safe.
class SourceClientFactory {
 public:
  using Opened = absl::StatusOr<std::unique_ptr<link::SourceClient>>;

  // `network` must outlive this object. If it is nullptr, no source can be opened.
  explicit SourceClientFactory(link::SourceNetwork* network) : network_(network) {}

  void SetLogins(std::map<uint64_t, v1::LinkLogin> logins);
  // Returns a client for the link's source cluster. It runs on `executor`. Returns NOT_READY while
  // the broker lacks the credentials.
  Opened Open(const v1::LinkRecord& link, Executor& executor) const;
  Opened OpenWith(const v1::LinkRecord& link, const v1::LinkLogin& login, Executor& executor) const;
  // Returns the link's fetch rate limiter, set to the currently configured rate. All shards share
  // it.
  std::shared_ptr<link::FetchRateLimiter> LimitOf(const v1::LinkRecord& link);

 private:
  link::SourceNetwork* const network_;
  mutable Mutex mutex_;
  std::map<uint64_t, v1::LinkLogin> logins_ ABSL_GUARDED_BY(mutex_);
  std::map<uint64_t, std::weak_ptr<link::FetchRateLimiter>> limits_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_SOURCE_CLIENT_FACTORY_H_
