#include "common/data/metadata/certificate_subject.h"

#include <algorithm>
#include <vector>

#include "common/base/error/error.h"

namespace conclave {
namespace {

struct SubjectAttribute {
  std::string type;
  std::string value;
  // True if the value has a character that Kafka writes only after a backslash.
  bool lacks_escape = false;
};

std::vector<SubjectAttribute> AttributesOf(std::string_view subject) {
  std::vector<SubjectAttribute> attributes(1);
  std::string* part = &attributes.back().type;
  for (size_t i = 0; i < subject.size(); ++i) {
    if (subject[i] == '\\' && i + 1 < subject.size()) {
      *part += subject[++i];
    } else if (subject[i] == ',' || subject[i] == '+') {
      part = &attributes.emplace_back().type;
    } else if (subject[i] == '=' && part == &attributes.back().type) {
      part = &attributes.back().value;
    } else {
      const bool is_at_edge = part->empty() || i + 1 == subject.size() || subject[i + 1] == ',';
      if (std::string_view("=;<>\"").find(subject[i]) != std::string_view::npos ||
          (subject[i] == ' ' && is_at_edge))
        attributes.back().lacks_escape = true;
      *part += subject[i];
    }
  }
  return attributes;
}

// RFC 2253, sections 2.3 and 2.4.
bool IsWellFormed(const SubjectAttribute& attribute) {
  constexpr std::string_view kTypes[] = {"CN", "L", "ST", "O", "OU", "C", "STREET", "DC", "UID"};
  if (attribute.lacks_escape) return false;
  return std::ranges::count(kTypes, attribute.type) > 0 ||
         (attribute.type.find_first_not_of("0123456789.") == std::string::npos &&
          attribute.value.starts_with('#'));
}

}  // namespace

bool IsSubject(std::string_view name) {
  return name.find('=') != std::string_view::npos && !CommonNameIn(name).empty();
}

std::string CommonNameIn(std::string_view subject) {
  for (SubjectAttribute& attribute : AttributesOf(subject)) {
    std::erase(attribute.type, ' ');
    if (attribute.type == "CN") return attribute.value;
  }
  return "";
}

absl::Status CheckSubject(std::string_view name) {
  if (!IsSubject(name) || std::ranges::all_of(AttributesOf(name), IsWellFormed))
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "no certificate can match the subject " + std::string(name) +
                       ". Write it as Kafka does (RFC 2253), without spaces between its parts, "
                       "such as CN=app,O=shop. The login in the audit log shows the exact subject");
}

}  // namespace conclave
