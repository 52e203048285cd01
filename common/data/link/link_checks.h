#ifndef CONCLAVE_COMMON_DATA_LINK_LINK_CHECKS_H_
#define CONCLAVE_COMMON_DATA_LINK_LINK_CHECKS_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave {

// Checks for operators' requests about cluster links. A broker runs them before it connects to a
// source, and the controller runs them again.

absl::Status CheckLinkSettings(const v1::LinkSettings& settings);
// Checks the addresses in `link`.
absl::Status CheckBootstrap(const v1::LinkRecord& link);
// Returns an error if the link is invalid, or if the cluster cannot have it.
absl::Status CheckNewLink(const MetadataImage& image, const v1::LinkRecord& link);

// Returns the topics of the link that have these names, or all its topics if there are no names.
absl::StatusOr<std::vector<TopicId>> FindLinkedTopics(const MetadataImage& image,
                                                      const v1::LinkRecord& link,
                                                      const std::set<std::string>& names);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_LINK_LINK_CHECKS_H_
