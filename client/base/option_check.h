#ifndef CONCLAVE_CLIENT_BASE_OPTION_CHECK_H_
#define CONCLAVE_CLIENT_BASE_OPTION_CHECK_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::client {

// Checks the options of a client, and keeps the first error. `name` is the name of the option.
class OptionCheck {
 public:
  // Checks that the bootstrap list is not empty, and that each element is a single address.
  OptionCheck& Bootstrap(const std::vector<std::string>& addresses);
  OptionCheck& Positive(const char* name, Duration value);
  OptionCheck& NotNegative(const char* name, Duration value);
  // Requires a duration that a request can carry: 1 to 2^31 - 1 milliseconds.
  OptionCheck& Milliseconds(const char* name, Duration value);
  OptionCheck& Range(const char* name, size_t value, size_t least, size_t greatest);
  // Fails the check unless `is_met`. The error message says "the option <name> must <rule>".
  OptionCheck& Require(bool is_met, const char* name, const std::string& rule);

  // OK, or INVALID_CONFIG with the first option that is wrong.
  const absl::Status& status() const { return status_; }

 private:
  absl::Status status_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_OPTION_CHECK_H_
