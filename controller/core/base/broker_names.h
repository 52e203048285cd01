#ifndef CONCLAVE_CONTROLLER_CORE_BASE_BROKER_NAMES_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_BROKER_NAMES_H_

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/types/ids.h"

namespace conclave::controller {

// Returns a text for operators, such as "broker 1" or "brokers 1, 2".
inline std::string BrokerNames(const std::vector<BrokerId>& brokers) {
  return absl::StrCat(brokers.size() == 1 ? "broker " : "brokers ",
                      absl::StrJoin(brokers, ", ", [](std::string* out, BrokerId broker) {
                        absl::StrAppend(out, broker.value());
                      }));
}

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_BROKER_NAMES_H_
