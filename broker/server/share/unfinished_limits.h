#ifndef CONCLAVE_BROKER_SERVER_SHARE_UNFINISHED_LIMITS_H_
#define CONCLAVE_BROKER_SERVER_SHARE_UNFINISHED_LIMITS_H_

#include <cstdint>
#include <map>
#include <string>

namespace conclave::broker {

// The unfinished records in the share partitions that the workers of one user have opened.
struct UnfinishedOfUser {
  int64_t records = 0;
  int64_t partitions = 0;
};

// Returns for each user how many unfinished records each of its share partitions may have. There is
// no limit while all users together have at most `total`. Above that, each user gets an equal share
// of `total`. Only users above their share are limited, so nobody can stop the queues of others.
inline std::map<std::string, int64_t> LimitUnfinished(
    const std::map<std::string, UnfinishedOfUser>& users, int64_t total) {
  int64_t records = 0;
  for (const auto& [name, user] : users) records += user.records;
  std::map<std::string, int64_t> limits;
  for (const auto& [name, user] : users) {
    const int64_t share = total / std::ssize(users);
    limits[name] = records > total && user.records > share ? share / user.partitions : INT64_MAX;
  }
  return limits;
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_UNFINISHED_LIMITS_H_
