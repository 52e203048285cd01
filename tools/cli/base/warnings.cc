#include "tools/cli/base/warnings.h"

#include <glog/logging.h>
#include <unistd.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "common/bytes/printable.h"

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

}  // namespace

void PrintWarningsAsMessages(const char* program) {
  FLAGS_minloglevel = google::GLOG_WARNING;
  FLAGS_stderrthreshold = google::GLOG_FATAL;
  google::InitGoogleLogging(program);
  // Disables glog's log files.
  for (int severity = google::GLOG_INFO; severity < google::NUM_SEVERITIES; ++severity) {
    google::SetLogDestination(severity, "");
  }
  // Lives as long as the process: threads may log until its end.
  static auto* const sink = new MessageSink;
  google::AddLogSink(sink);
}

}  // namespace conclave::tools
