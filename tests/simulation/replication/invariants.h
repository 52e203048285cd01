#ifndef CONCLAVE_TESTS_SIMULATION_REPLICATION_INVARIANTS_H_
#define CONCLAVE_TESTS_SIMULATION_REPLICATION_INVARIANTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "tests/simulation/replication/sim_log.h"

namespace conclave::replication_simulation {

struct Violation {
  std::string invariant;
  std::string detail;
};

// Checks the invariants of a partition. Call the functions after each step; they check what the
// step has changed. The first violation is kept.
class Invariants {
 public:
  // An epoch must have only one leader, in one incarnation.
  void LeaderBegan(LeaderEpoch epoch, BrokerId broker, BrokerEpoch incarnation, const SimLog& log);
  // All replicas must have the same records below their high watermarks, and high watermarks must
  // never fall.
  void MarkStands(BrokerId broker, BrokerEpoch incarnation, Offset mark, const SimLog& log);
  // The producer learned that its record is committed.
  void Acknowledged(uint64_t value, Offset offset);

  const std::optional<Violation>& violation() const { return violation_; }
  const std::vector<SimRecord>& committed() const { return committed_; }
  uint64_t acknowledged() const { return acknowledged_; }

 private:
  void Violated(const char* invariant, std::string detail);

  std::vector<SimRecord> committed_;
  std::map<LeaderEpoch, std::pair<BrokerId, BrokerEpoch>> reigns_;
  std::map<std::pair<BrokerId, BrokerEpoch>, Offset> marks_;
  uint64_t acknowledged_ = 0;
  std::optional<Violation> violation_;
};

inline constexpr char kOneReignAnEpoch[] = "one reign an epoch";
inline constexpr char kLeaderCompleteness[] = "leader completeness";
inline constexpr char kIdenticalBelowMark[] = "identical below the high watermark";
inline constexpr char kMarksDoNotFall[] = "high watermarks do not fall";
inline constexpr char kAcknowledgedIsCommitted[] = "acknowledged is committed";
inline constexpr char kConvergence[] = "convergence";

}  // namespace conclave::replication_simulation

#endif  // CONCLAVE_TESTS_SIMULATION_REPLICATION_INVARIANTS_H_
