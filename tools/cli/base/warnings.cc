#include "tools/cli/base/warnings.h"

#include <glog/logging.h>
#include <unistd.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/process/server_log.h"

namespace conclave::tools {
namespace {

class MessageSink : public google::LogSink {
 public:
  using google::LogSink::send;
  void send(google::LogSeverity severity, const char* /*full_filename*/,
            const char* /*base_filename*/, int /*line*/, const google::LogMessageTime& /*time*/,
            const char* message, size_t message_len) override {
    if (severity == google::GLOG_FATAL) return;
    const std::string text =
        absl::StrCat("conclave: ", PrintableLines({message, message_len}), "\n");
    // Uses a single call, so that messages of several threads do not mix. Errors are ignored,
    // because they cannot be reported.
    [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, text.data(), text.size());
  }
};

// It is never destroyed, because threads may log until the process ends.
MessageSink* g_message_sink = nullptr;

}  // namespace

void PrintWarningsAsMessages(const char* program) {
  FLAGS_minloglevel = google::GLOG_WARNING;
  FLAGS_stderrthreshold = google::GLOG_FATAL;
  google::InitGoogleLogging(program);
  // Disables glog's log files.
  for (int severity = google::GLOG_INFO; severity < google::NUM_SEVERITIES; ++severity) {
    google::SetLogDestination(severity, "");
  }
  g_message_sink = new MessageSink;
  google::AddLogSink(g_message_sink);
}

void PrintWarningsAsServerLog() {
  google::RemoveLogSink(g_message_sink);
  StartServerLog();
}

}  // namespace conclave::tools
