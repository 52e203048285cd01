#ifndef CONCLAVE_TOOLS_CLI_LINK_CHECK_TEXT_H_
#define CONCLAVE_TOOLS_CLI_LINK_CHECK_TEXT_H_

#include <string>

#include "conclave/v1/link.pb.h"

namespace conclave::tools {

// Returns the output of 'link check', with the commands for the ACLs and users that are missing.
std::string LinkCheckText(const v1::CheckLinkResponse& check);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_CHECK_TEXT_H_
