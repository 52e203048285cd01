#ifndef CONCLAVE_TESTS_FUZZ_TARGETS_H_
#define CONCLAVE_TESTS_FUZZ_TARGETS_H_

#include <string_view>

#include "tests/fuzz/mutator.h"

namespace conclave::fuzz {

// Each target damages valid data, and lets the real code read and use it. It returns true if the
// code has accepted the data. It ends the process if the code breaks a promise.
bool FuzzLog(Mutator& mutator);
bool FuzzJournal(Mutator& mutator);
bool FuzzSmallFiles(Mutator& mutator);
bool FuzzMetadata(Mutator& mutator);
bool FuzzCoordinators(Mutator& mutator);
bool FuzzTier(Mutator& mutator);
bool FuzzS3(Mutator& mutator);
bool FuzzLink(Mutator& mutator);

struct Target {
  bool Run(std::string_view input) const {
    Mutator mutator(input);
    return function(mutator);
  }

  const char* name;
  bool (*function)(Mutator&);
};

inline constexpr Target kTargets[] = {
    {"log", FuzzLog},
    {"journal", FuzzJournal},
    {"small_files", FuzzSmallFiles},
    {"metadata", FuzzMetadata},
    {"coordinators", FuzzCoordinators},
    {"tier", FuzzTier},
    {"s3", FuzzS3},
    {"link", FuzzLink},
};

}  // namespace conclave::fuzz

#endif  // CONCLAVE_TESTS_FUZZ_TARGETS_H_
