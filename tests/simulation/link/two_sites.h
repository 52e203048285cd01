#ifndef CONCLAVE_TESTS_SIMULATION_LINK_TWO_SITES_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_TWO_SITES_H_

#include <cstdint>
#include <string>

#include "common/base/types/strong_int.h"
#include "common/testing/sim/sim_scheduler.h"
#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/site.h"

namespace conclave::link_sim {

// Two clusters in one virtual time. Each has its own network, which the links of the other reach.
class TwoSites {
 public:
  // `trace` may be null.
  TwoSites(uint64_t seed, const ControlPlane::Options& of_east,
           const ControlPlane::Options& of_west, std::ostream* trace);
  ~TwoSites();

  SimScheduler& scheduler() { return scheduler_; }
  Site& east() { return east_; }
  Site& west() { return west_; }
  LinkOperator& to_west() { return to_west_; }
  LinkOperator& to_east() { return to_east_; }
  // Returns "" if there was no violation.
  const std::string& violation() {
    return (east_.is_broken() ? east_ : west_).cluster().violation();
  }

 private:
  Site NewSite(const std::string& name, uint64_t seed, ControlPlane::Options options,
               std::ostream* trace);

  SimScheduler scheduler_;
  Coverage coverage_;
  Site east_;
  Site west_;
  LinkOperator to_west_{east_, west_};
  LinkOperator to_east_{west_, east_};
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_TWO_SITES_H_
