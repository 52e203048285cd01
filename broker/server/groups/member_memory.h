#ifndef CONCLAVE_BROKER_SERVER_GROUPS_MEMBER_MEMORY_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_MEMBER_MEMORY_H_

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/classic_generation.h"
#include "broker/group/image.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/types/time.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// Limits the memory for the metadata, assignments and subscriptions of the members that one shard
// coordinates. The hosts of the members share a FairBudget. The class measures the groups from time
// to time, and assumes in between that each admitted request has added to them. Not thread-safe.
class MemberMemory {
 public:
  // Bytes by host.
  using Usage = std::map<std::string, size_t>;

  // `measure` calls Count() for all stored groups, and for the present state of all classic groups.
  MemberMemory(size_t limit_bytes, std::function<void(Usage&)> measure)
      : budget_(limit_bytes), measure_(std::move(measure)) {}

  static void Count(const group::Group& group, Usage& usage);
  static void Count(const group::ClassicGeneration& generation, Usage& usage);

  // Return the bytes that a request can add to its group.
  static size_t GrowthBy(const v1::JoinGroupRequest& request);
  static size_t GrowthBy(const v1::SyncGroupRequest& request);
  static size_t GrowthBy(const v1::ConsumerHeartbeatRequest& request);
  static size_t GrowthBy(const v1::ShareHeartbeatRequest& request);
  static size_t GrowthBy(const v1::MemberMessage& message);
  // Returns the bytes that a classic group can add when it changes to the type `consumer`.
  static size_t GrowthByConversion(const group::ClassicGeneration& generation);

  // Returns OVERLOADED if the members on `host` may not grow by `bytes`.
  absl::Status Admit(const std::string& host, size_t bytes, MonotonicTime now);

 private:
  bool Reserve(const std::string& host, size_t bytes);
  void MeasureIfOlder(Duration age, MonotonicTime now);

  FairBudget budget_;
  const std::function<void(Usage&)> measure_;
  std::vector<FairBudget::Reservation> reservations_;
  std::optional<MonotonicTime> measured_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_MEMBER_MEMORY_H_
