#include "controller/core/base/setting_sizes.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::controller {

absl::Status CheckSettingSizes(const ConfigMap& before, const ConfigMap& after, size_t partitions) {
  const size_t limit = std::max<size_t>(256, 128 * partitions);
  for (const auto& [key, value] : after) {
    if (value.size() <= limit || (before.contains(key) && before.at(key) == value)) continue;
    return MakeError(v1::INVALID_CONFIG, "the value of ", key, " has ", value.size(),
                     " bytes; shorten it to ", limit);
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
