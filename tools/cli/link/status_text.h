#ifndef CONCLAVE_TOOLS_CLI_LINK_STATUS_TEXT_H_
#define CONCLAVE_TOOLS_CLI_LINK_STATUS_TEXT_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "conclave/v1/link.pb.h"

namespace conclave::tools {

// Returns the output of 'link describe'.
std::string LinksText(const v1::GetLinksResponse& response, bool with_partitions);

// Returns the progress of all links together.
v1::LinkProgress TotalProgress(const v1::GetLinksResponse& response);
// Returns a progress bar, or "unknown" if a partition has not reported its lag.
std::string CopyBar(const v1::LinkProgress& progress);
// Returns a text such as "120 offsets behind, 1.5 MiB/s, about 40 s left".
std::string CopySummary(const v1::LinkProgress& progress);

// Returns true if the records and the offsets from `waited_ms` ago are copied. Returns an error if
// that cannot happen without an operator. The response must list all partitions.
absl::StatusOr<bool> HaveCaughtUp(const v1::GetLinksResponse& response, int64_t waited_ms);

// Lists the offsets that producers wrote to the source cluster after its mirror topics were
// promoted (made writable). Returns "" if there are no such offsets.
std::string LateWritesText(const v1::LinkStatus& link);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_STATUS_TEXT_H_
