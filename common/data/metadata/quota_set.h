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
#include "conclave/v1/security_records.pb.h"

namespace conclave {

// Returns INVALID_REQUEST if the entity names nobody, a name is too long, or a limit is negative.
absl::Status CheckQuota(const v1::Quota& quota);

// The quotas of a cluster, and Kafka's rules for choosing one (KIP-55).
class QuotaSet {
 public:
  // The user and the client id, as in v1::QuotaEntity.
  using Key = std::pair<std::optional<std::string>, std::optional<std::string>>;
  struct Limit {
    int64_t bytes_per_second = 0;
    // All clients with the same value share the limit.
    Key shared_by;
  };

  static Key KeyOf(const v1::QuotaEntity& entity);

  // Replaces the quota of its entity. A quota without limits is removed.
  void Put(const v1::Quota& quota);
  // Returns the quota of exactly this entity. It has no limits if none is stored.
  v1::Quota Get(const v1::QuotaEntity& entity) const;
  size_t size() const { return limits_.size(); }
  std::vector<v1::Quota> ToList() const;

  // Returns the limit that applies to a client. A quota for the user has the highest priority, then
  // the default for users, then a quota without a user. Within each of these, the client id has the
  // same order of priority. A quota for the `subject` of the user's certificate precedes all of
  // them.
  std::optional<Limit> Find(const std::string& user, const std::string& client_id,
                            v1::QuotaKind kind, const std::string& subject = "") const;

  friend bool operator==(const QuotaSet&, const QuotaSet&) = default;

 private:
  // The limits for produce and for fetch.
  std::map<Key, std::pair<int64_t, int64_t>> limits_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_QUOTA_SET_H_
