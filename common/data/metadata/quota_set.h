#ifndef CONCLAVE_COMMON_DATA_METADATA_QUOTA_SET_H_
#define CONCLAVE_COMMON_DATA_METADATA_QUOTA_SET_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "conclave/v1/access.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// Validates a quota. Returns INVALID_REQUEST if it names no user, client id or IP address, or if a
// name is too long. Limits must not be negative, and must apply to that kind of entity.
absl::Status CheckQuota(const v1::Quota& quota);
bool HasLimits(const v1::Quota& quota);

// The quotas of a cluster, and Kafka's rules for choosing one (KIP-55).
class QuotaSet {
 public:
  // The user and the client id, as in v1::QuotaEntity.
  using Key = std::pair<std::optional<std::string>, std::optional<std::string>>;
  struct Limit {
    // The limit in bytes or requests per second.
    int64_t per_second = 0;
    // All clients with the same `shared_by` key share the limit.
    Key shared_by;
  };

  // Replaces the quota of its entity. A quota without limits is removed.
  void Put(const v1::Quota& quota);
  // Returns the quota of exactly this entity. It has no limits if none is stored.
  v1::Quota Get(const v1::QuotaEntity& entity) const;
  size_t size() const { return limits_.size() + connection_limits_.size(); }
  std::vector<v1::Quota> ToList() const;

  // Returns the limit that applies to a client. A quota for the user has the highest priority, then
  // the default for users, then a quota without a user. Within each of these, the client id has the
  // same order of priority. A quota for the `subject` of the user's certificate precedes all of
  // them.
  std::optional<Limit> Find(const std::string& user, const std::string& client_id,
                            v1::QuotaKind kind, const std::string& subject = "") const;
  // Returns a client's limit in requests per second. If several quotas match, it chooses as Find()
  // does.
  std::optional<Limit> FindForRequests(const std::string& user, const std::string& client_id,
                                       const std::string& subject = "") const;
  // Returns the new connections per second that an address may open.
  std::optional<int64_t> FindForConnections(const std::string& ip) const;

  friend bool operator==(const QuotaSet&, const QuotaSet&) = default;

 private:
  struct Limits {
    int64_t produce = 0;
    int64_t fetch = 0;
    int64_t requests = 0;

    friend bool operator==(const Limits&, const Limits&) = default;
  };

  std::optional<Limit> FindLimit(const std::string& user, const std::string& client_id,
                                 const std::string& subject, int64_t Limits::*which) const;

  std::map<Key, Limits> limits_;
  // The limits for new connections per second, by IP address. The empty key holds the default.
  std::map<std::string, int64_t> connection_limits_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_QUOTA_SET_H_
