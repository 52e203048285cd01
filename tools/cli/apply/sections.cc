#include "tools/cli/apply/sections.h"

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/apply/acl_section.h"
#include "tools/cli/apply/group_section.h"
#include "tools/cli/apply/quota_section.h"
#include "tools/cli/apply/role_members.h"
#include "tools/cli/apply/role_section.h"
#include "tools/cli/apply/settings_section.h"
#include "tools/cli/apply/topic_section.h"

namespace conclave::tools {

Sections AllSections() {
  Sections sections;
  // New topics need the new defaults.
  sections.push_back(std::make_unique<SettingsSection>());
  sections.push_back(std::make_unique<TopicSection>());
  sections.push_back(std::make_unique<GroupSection>());
  sections.push_back(std::make_unique<QuotaSection>());
  // ACLs and roles are last, because they can take away the permissions that other changes need.
  const auto members = std::make_shared<RoleMembers>();
  sections.push_back(std::make_unique<AclSection>(members));
  sections.push_back(std::make_unique<RoleSection>(members));
  return sections;
}

std::vector<std::string> SectionKeys() {
  std::vector<std::string> keys;
  for (const auto& section : AllSections()) keys.push_back(section->key());
  return keys;
}

absl::StatusOr<Sections> ReadSections(const FileTable& file) {
  RETURN_IF_ERROR(file.CheckKeys(SectionKeys()));
  Sections sections = AllSections();
  std::erase_if(sections, [&file](const auto& section) { return !file.Has(section->key()); });
  if (sections.empty()) {
    return file.Error("the file describes nothing; 'conclave export' prints a file to start with");
  }
  for (const auto& section : sections) RETURN_IF_ERROR(section->Read(file));
  return sections;
}

absl::StatusOr<std::string> ExportSections(const Sections& sections) {
  std::string head = "# 'conclave apply FILE' makes a cluster equal to this file.\n";
  std::string tables;
  for (const auto& section : sections) {
    ASSIGN_OR_RETURN(const std::string text, section->Export());
    tables += text;
    if (!text.empty()) continue;
    // In TOML, the keys of the top level must come before the first table.
    absl::StrAppend(&head, section->key(), " = []  # Remove this line when you add the first [[",
                    section->key(), "]].\n");
  }
  return head + tables;
}

}  // namespace conclave::tools
