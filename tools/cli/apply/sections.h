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

// Parses the file, and returns a Section with the desired state for each resource type in it.
absl::StatusOr<Sections> ReadSections(const FileTable& file);
// Returns the text of the exported TOML file. Call Load() on each section first.
absl::StatusOr<std::string> ExportSections(const Sections& sections);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_SECTIONS_H_
