#ifndef CONCLAVE_COMMON_BASE_RANDOM_ENTROPY_H_
#define CONCLAVE_COMMON_BASE_RANDOM_ENTROPY_H_

#include <cstdint>

namespace conclave {

// Returns 64 random bits from the operating system, to seed a Random. Protocol cores (deterministic
// code without I/O, clocks and threads) must not call this.
uint64_t EntropySeed();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_RANDOM_ENTROPY_H_
