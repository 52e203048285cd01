// Runs the simulation of a share partition with a deliberate bug, which is linked instead of the
// correct code. The argument is a part of the message of the rule that must detect the bug.
#include <iostream>
#include <string>

#include "tests/simulation/share/share_world.h"

int main(int argc, char** argv) {
  constexpr int kSeeds = 300;
  for (int seed = 1; argc == 2 && seed <= kSeeds; ++seed) {
    const std::string violation = conclave::share::ShareWorld(seed).Run();
    if (!violation.empty()) std::cout << "seed " << seed << ": " << violation << std::endl;
    if (violation.find(argv[1]) != std::string::npos) return 0;
  }
  std::cout << "The expected rule did not detect the bug" << std::endl;
  return 1;
}
