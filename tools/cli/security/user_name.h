#ifndef CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_
#define CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_

#include <string>

#include "common/metadata/acl.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Accepts the name of a user, without "User:".
inline ValueCheck UserName() {
  return {[](const std::string& text) -> std::string {
    if (text.starts_with(kUserPrefix)) return "write the name without \"User:\"";
    return std::string(CheckUserName(text).message());
  }};
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_
