// Succeeds if the invariant that the first argument names detects a bug. See core_canary.bzl.
#include <iostream>

#include "tests/simulation/raft/canary_runs.h"

int main(int argc, char** argv) {
  namespace sim = conclave::raft::sim;
  if (argc < 2) {
    std::cerr << "usage: " << argv[0] << " INVARIANT\n";
    return 2;
  }
  if (sim::RunCanary(sim::DriverFault::kNone, argv[1], 1).caught > 0) return 0;
  std::cerr << "no seed violates the invariant '" << argv[1] << "'\n";
  return 1;
}
