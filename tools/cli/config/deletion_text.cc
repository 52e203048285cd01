#include "tools/cli/config/deletion_text.h"

#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"

namespace conclave::tools {

std::string DeletionText(const v1::AlterConfigsResponse& response) {
  std::map<std::string, std::vector<std::string>> topics;
  for (const v1::AddedDeletion& deletion : response.deletions())
    topics[Printable(deletion.effect())].push_back(Printable(deletion.topic()));
  std::string text;
  for (const auto& [effect, names] : topics)
    absl::StrAppend(&text, "conclave: ", effect, ". This affects:\n  ",
                    absl::StrJoin(names, "\n  "), "\n");
  if (response.unlisted_deletions() > 0)
    absl::StrAppend(&text, "conclave: further topics can lose records, but are not listed: ",
                    response.unlisted_deletions(), "\n");
  return text;
}

}  // namespace conclave::tools
