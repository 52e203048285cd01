#ifndef CONCLAVE_TOOLS_CLI_APPLY_SECTIONS_H_
#define CONCLAVE_TOOLS_CLI_APPLY_SECTIONS_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/cli/apply/file_table.h"
#include "tools/cli/apply/section.h"

namespace conclave::tools {

using Sections = std::vector<std::unique_ptr<Section>>;

// Returns a new section of each kind, in the order in which 'conclave apply' changes them.
Sections AllSections();
// Returns the keys of AllSections().
std::vector<std::string> SectionKeys();

// Returns the sections that the file has, after each has read its part.
absl::StatusOr<Sections> ReadSections(const FileTable& file);
// Returns the file for sections that have loaded their state.
absl::StatusOr<std::string> ExportSections(const Sections& sections);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_SECTIONS_H_
