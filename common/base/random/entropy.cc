#include "common/base/random/entropy.h"

#include <glog/logging.h>
#include <sys/random.h>

namespace conclave {

uint64_t EntropySeed() {
  uint64_t seed = 0;
  // getrandom(2) returns requests of up to 256 bytes completely or not at all.
  PCHECK(getrandom(&seed, sizeof seed, 0) == sizeof seed) << "getrandom failed";
  return seed;
}

}  // namespace conclave
