#ifndef CONCLAVE_COMMON_BASE_RANDOM_RANDOM_H_
#define CONCLAVE_COMMON_BASE_RANDOM_RANDOM_H_

#include <cstdint>
#include <string_view>

namespace conclave {

// A pseudo-random number generator (xoshiro256**). The same seed gives the same numbers on every
// machine and with every compiler; the distributions of <random> do not guarantee that.
//
// Production code takes the seed from the operating system (see EntropySeed). Tests and simulations
// print their seed, so that a run can be repeated. Do not use it for secrets. Not thread-safe.
class Random {
 public:
  explicit Random(uint64_t seed);

  // Returns an independent generator for one purpose, such as "network". It depends only on the
  // seed and on `salt`, not on how many numbers have been drawn. Drawing more numbers from one
  // forked generator therefore does not affect any other generator.
  Random Fork(std::string_view salt) const;

  uint64_t Next();
  // Returns a uniformly distributed number in [0, bound). `bound` must be greater than 0.
  uint64_t Below(uint64_t bound);
  // Returns a uniformly distributed number from `low` to `high`, both included.
  int64_t Between(int64_t low, int64_t high);
  // Returns true with the given probability (0 to 1).
  bool Chance(double probability);

  // These members let <algorithm> and <random> use this class as a generator.
  using result_type = uint64_t;
  static constexpr result_type min() { return 0; }
  static constexpr result_type max() { return ~0ULL; }
  result_type operator()() { return Next(); }

 private:
  uint64_t seed_;
  uint64_t state_[4];
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_RANDOM_RANDOM_H_
