#include "tools/cli/config/deletion_text.h"

#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"

namespace conclave::tools {

std::vector<std::string> DeletionLines(const v1::AlterConfigsResponse& response) {
  std::map<std::string, std::vector<std::string>> topics;
  for (const v1::AddedDeletion& deletion : response.deletions())
    topics[Printable(deletion.effect())].push_back(Printable(deletion.topic()));
  std::vector<std::string> lines;
  for (const auto& [effect, names] : topics) {
    lines.push_back(effect + ". This affects:");
    for (const std::string& name : names) lines.push_back("  " + name);
  }
  if (response.unlisted_deletions() > 0)
    lines.push_back(absl::StrCat("Further topics can lose records, but are not listed: ",
                                 response.unlisted_deletions()));
  return lines;
}

}  // namespace conclave::tools
