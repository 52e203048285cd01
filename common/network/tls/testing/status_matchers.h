#ifndef CONCLAVE_COMMON_NETWORK_TLS_TESTING_STATUS_MATCHERS_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TESTING_STATUS_MATCHERS_H_

#include <gmock/gmock.h>

#include <string>

#include "absl/status/status.h"

namespace conclave {

// Matches an error whose message contains `text`.
MATCHER_P(FailsWith, text, std::string("fails with \"") + text + "\"") {
  return !arg.ok() && std::string(arg.message()).find(text) != std::string::npos;
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TESTING_STATUS_MATCHERS_H_
