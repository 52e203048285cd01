#ifndef CONCLAVE_COMMON_TESTING_LOOPBACK_HOST_H_
#define CONCLAVE_COMMON_TESTING_LOOPBACK_HOST_H_

#include <random>
#include <string>

namespace conclave {

// Returns one of 16 million loopback hosts at random. Other programs do not use it, so a port stays
// free after the test has closed it. Python tests use tests/integration/loopback.py.
inline std::string NewLoopbackHost() {
  std::random_device random;
  std::uniform_int_distribution<int> number(1, 254);
  std::string host = "127";
  for (int i = 0; i < 3; ++i) host.append(".").append(std::to_string(number(random)));
  return host;
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_LOOPBACK_HOST_H_
