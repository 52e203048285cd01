#include "client/base/option_check.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::client {

OptionCheck& OptionCheck::Bootstrap(const std::vector<std::string>& addresses) {
  const auto is_one = [](const std::string& address) {
    return !address.empty() && address.find_first_of(", ") == std::string::npos;
  };
  return Require(!addresses.empty() && std::ranges::all_of(addresses, is_one), "bootstrap",
                 "have at least one element, and one host:port in each element");
}

OptionCheck& OptionCheck::Positive(const char* name, Duration value) {
  return Require(value > Duration(), name, "be greater than 0");
}

OptionCheck& OptionCheck::NotNegative(const char* name, Duration value) {
  return Require(value >= Duration(), name, "not be negative");
}

OptionCheck& OptionCheck::Milliseconds(const char* name, Duration value) {
  return Require(value.milliseconds() >= 1 && value.milliseconds() <= INT32_MAX, name,
                 "be from 1 ms to 24 days");
}

OptionCheck& OptionCheck::Range(const char* name, size_t value, size_t least, size_t greatest) {
  return Require(value >= least && value <= greatest, name,
                 absl::StrCat("be from ", least, " to ", greatest, ", but is ", value));
}

OptionCheck& OptionCheck::Require(bool is_met, const char* name, const std::string& rule) {
  if (!is_met && status_.ok()) {
    status_ = MakeError(v1::INVALID_CONFIG, "the option ", name, " must ", rule,
                        "; correct it and create the client again");
  }
  return *this;
}

}  // namespace conclave::client
