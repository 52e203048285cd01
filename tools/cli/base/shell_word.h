#ifndef CONCLAVE_TOOLS_CLI_BASE_SHELL_WORD_H_
#define CONCLAVE_TOOLS_CLI_BASE_SHELL_WORD_H_

#include <string>

namespace conclave::tools {

// Returns `text` as one word of a shell command, with quotes if it needs them.
std::string ShellWord(const std::string& text);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_SHELL_WORD_H_
