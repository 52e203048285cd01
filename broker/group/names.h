#ifndef CONCLAVE_BROKER_GROUP_NAMES_H_
#define CONCLAVE_BROKER_GROUP_NAMES_H_

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace conclave::group {

// Checks of the names that clients choose. Names are stored in protobuf strings, so a record with a
// name that is not UTF-8 could not be read again.

// The maximum length of every name.
inline constexpr size_t kMaxNameBytes = 255;

// Returns INVALID_GROUP_ID if `group` is empty, too long or not UTF-8.
absl::Status CheckGroupId(const std::string& group);

// Returns INVALID_REQUEST if one of `names` is too long or not UTF-8. `kind` describes them in the
// error, such as "a member id".
absl::Status CheckNames(const char* kind, std::initializer_list<std::string_view> names);

// Returns the error GROUP_ID_NOT_FOUND for this group.
absl::Status UnknownGroup(const std::string& name);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_NAMES_H_
