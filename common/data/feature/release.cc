#include "common/data/feature/release.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave {

Release Release::FromProto(const v1::Release& proto) {
  return {proto.version(), std::max(proto.lowest_level(), kFirstLevel),
          std::max(proto.highest_level(), kFirstLevel)};
}

v1::Release Release::ToProto() const {
  v1::Release proto;
  proto.set_version(version);
  proto.set_lowest_level(lowest_level);
  proto.set_highest_level(highest_level);
  return proto;
}

absl::Status Release::CheckSupports(FeatureLevel level, const std::string& subject) const {
  if (level >= lowest_level && level <= highest_level) return absl::OkStatus();
  const std::string what =
      absl::StrCat(subject, " has feature level ", level, ", but Conclave ", version);
  if (level > highest_level) {
    return MakeError(v1::UNSUPPORTED_VERSION, what, " supports only levels up to ", highest_level,
                     ". Install the newer version; a cluster cannot go back after "
                     "'conclave cluster upgrade'");
  }
  return MakeError(v1::UNSUPPORTED_VERSION, what, " needs at least level ", lowest_level,
                   ". First run 'conclave cluster upgrade' with an older version");
}

}  // namespace conclave
