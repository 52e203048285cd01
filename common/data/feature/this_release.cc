#include <string>

#include "common/data/feature/release.h"

namespace conclave {

Release ThisRelease() {
  // CONTRIBUTING.md says when these change.
  const Release release{
      .version = "1.0.0-rc1", .lowest_level = kFirstLevel, .highest_level = kOwnerLevel};
#ifdef CONCLAVE_TEST_LEVEL
  return {release.version + "+test", release.lowest_level, kTestLevel};
#else
  return release;
#endif
}

}  // namespace conclave
