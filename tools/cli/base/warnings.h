#ifndef CONCLAVE_TOOLS_CLI_BASE_WARNINGS_H_
#define CONCLAVE_TOOLS_CLI_BASE_WARNINGS_H_

namespace conclave::tools {

// Prints the warnings and errors that the client library logs on stderr like the command's own
// messages, without glog's prefix of time, thread and source line. To be called once, before
// threads are started. Failed checks (LOG(FATAL)) keep glog's form, which a bug report needs.
void PrintWarningsAsMessages(const char* program);

// Switches from PrintWarningsAsMessages() to the non-blocking logging that servers use. Call it
// before threads are started.
void PrintWarningsAsServerLog();

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_WARNINGS_H_
