#ifndef CONCLAVE_TOOLS_CLI_GROUP_SHARE_REPORT_H_
#define CONCLAVE_TOOLS_CLI_GROUP_SHARE_REPORT_H_

#include <string>

#include "tools/cli/base/json.h"
#include "tools/inspect/share_progress.h"

namespace conclave::tools {

// Adds a share group's progress to a JSON object, as the fields `lag`, `queue` (sums over all
// partitions) and `offsets` (each partition).
void AddShareProgress(const ShareProgress& progress, Json& object);
// Returns the field `queue`. The numbers of unfinished records are null if they would lack a
// partition, so that a script does not take the queue for empty.
Json ShareSumsToJson(const ShareProgress& progress);

// Prints a table of the partitions, and explains the numbers that need attention.
void PrintShareProgress(const ShareProgress& progress);

// These functions return the cells LAG and NOTE of 'group list'.
std::string ShareLagText(const ShareProgress& progress);
std::string ShareListNote(const ShareProgress& progress);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_SHARE_REPORT_H_
