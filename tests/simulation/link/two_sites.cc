#include "tests/simulation/link/two_sites.h"

#include "common/base/random/random.h"
#include "common/base/types/ids.h"

namespace conclave::link_sim {

TwoSites::TwoSites(uint64_t seed, const ControlPlane::Options& of_east,
                   const ControlPlane::Options& of_west, std::ostream* trace)
    : east_(NewSite("east", seed, of_east, trace)), west_(NewSite("west", seed, of_west, trace)) {}

TwoSites::~TwoSites() {
  // The brokers of each cluster have streams in the network of the other.
  for (Site* site : {&east_, &west_}) {
    for (int node = 0; node < site->plane().nodes(); ++node) {
      if (site->plane().IsUp(node)) site->plane().Kill(node);
    }
  }
}

Site TwoSites::NewSite(const std::string& name, uint64_t seed, ControlPlane::Options options,
                       std::ostream* trace) {
  const uint64_t own_seed = Random(seed).Fork(name).Below(uint64_t{1} << 62);
  options.has_kafka_listeners = true;
  options.scheduler = &scheduler_;
  options.cluster_id = ClusterId::FromRandom(own_seed, 2);
  options.text = trace;
  options.trace_prefix = name + ": ";
  return Site(name, own_seed, options, coverage_);
}

}  // namespace conclave::link_sim
