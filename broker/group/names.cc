#include "broker/group/names.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"

namespace conclave::group {

absl::Status CheckGroupId(const std::string& group) {
  if (!IsValidUtf8(group)) return MakeError(v1::INVALID_GROUP_ID, "a group id must be valid UTF-8");
  if (!group.empty() && group.size() <= kMaxNameBytes) return absl::OkStatus();
  return MakeError(v1::INVALID_GROUP_ID, "a group id has 1 to ", kMaxNameBytes, " bytes, not ",
                   group.size(), "; choose another name for the group");
}

absl::Status CheckNames(const char* kind, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (name.size() > kMaxNameBytes) {
      return MakeError(v1::INVALID_REQUEST, kind, " has at most ", kMaxNameBytes,
                       " bytes, but this one has ", name.size(), "; choose a shorter one");
    }
    if (!IsValidUtf8(name)) {
      return MakeError(v1::INVALID_REQUEST, kind, " must be valid UTF-8");
    }
  }
  return absl::OkStatus();
}

absl::Status UnknownGroup(const std::string& name) {
  return MakeError(v1::GROUP_ID_NOT_FOUND, "there is no consumer group ", name,
                   "; 'conclave group list' shows all groups");
}

}  // namespace conclave::group
