#include "common/data/metadata/topic_name.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"

namespace conclave {
namespace {

bool IsAllowed(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '_' || c == '-';
}

// Returns the name in quotes, escaped and shortened, for error messages.
std::string Shown(std::string_view name) {
  constexpr size_t kShownLength = 60;
  const std::string escaped =
      absl::CHexEscape(absl::string_view(name.data(), std::min(name.size(), kShownLength)));
  return absl::StrCat("'", escaped, name.size() > kShownLength ? "…'" : "'");
}

}  // namespace

absl::Status CheckTopicName(std::string_view name) {
  if (name.empty()) {
    return MakeError(v1::INVALID_TOPIC, "a topic's name is empty; give it 1 to 249 characters");
  }
  if (name.size() > kMaxTopicNameLength) {
    return MakeError(v1::INVALID_TOPIC, "topic name ", Shown(name), " has ", name.size(),
                     " characters; at most ", kMaxTopicNameLength, " are allowed");
  }
  if (name == "." || name == "..") {
    return MakeError(v1::INVALID_TOPIC, "topic name ", Shown(name),
                     " is reserved by the file system; choose another name");
  }
  if (!std::all_of(name.begin(), name.end(), IsAllowed)) {
    return MakeError(v1::INVALID_TOPIC, "topic name ", Shown(name),
                     " has an invalid character; use ASCII letters, digits, '.', '_' and '-'");
  }
  return absl::OkStatus();
}

bool IsInternalTopicName(std::string_view name) {
  return std::ranges::find(kInternalTopics, name) != std::end(kInternalTopics);
}

bool IsReservedTopicName(std::string_view name) {
  const std::string canonical = CanonicalTopicName(name);
  return IsInternalTopicName(canonical) || canonical == "__share_group_state";
}

std::string NameWhileDeleted(std::string_view name) { return std::string(name) + "~deleted"; }

std::string CanonicalTopicName(std::string_view name) {
  std::string canonical(name);
  std::replace(canonical.begin(), canonical.end(), '.', '_');
  return canonical;
}

}  // namespace conclave
