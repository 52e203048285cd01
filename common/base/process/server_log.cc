#include "common/base/process/server_log.h"

#include <glog/logging.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/process/line_writer.h"
#include "common/base/process/recent_lines.h"

namespace conclave {
namespace {

constexpr size_t kMaxWaitingLogBytes = 4 << 20;
constexpr size_t kRecentLogBytes = 1 << 20;
constexpr std::chrono::seconds kLogFlushTimeout(2);

// A process may inherit JOURNAL_STREAM although its stderr goes elsewhere (systemd.exec(5)).
bool IsStderrTheJournal() {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat status = {};
  return stream != nullptr && fstat(STDERR_FILENO, &status) == 0 &&
         absl::StrCat(status.st_dev, ":", status.st_ino) == stream;
}

class ServerLogSink : public google::LogSink {
 public:
  using google::LogSink::send;
  void send(google::LogSeverity severity, const char* /*full_filename*/, const char* file, int line,
            const google::LogMessageTime& time, const char* message, size_t size) override {
    if (severity < least_severity_) return;
    Add(severity, ToString(severity, file, line, time, message, size));
    // glog now writes a stack trace to stderr and aborts. The process must end even if that blocks.
    if (severity == google::GLOG_FATAL && !writer_.Flush(kLogFlushTimeout)) std::abort();
  }

  void Add(google::LogSeverity severity, const std::string& text) {
    recent_.Add(text + "\n");
    writer_.Add(Format(severity, text));
  }
  void SetLeastSeverity(google::LogSeverity severity) { least_severity_ = severity; }
  const RecentLines& recent() const { return recent_; }
  LineWriter& writer() { return writer_; }

 private:
  std::string Format(google::LogSeverity severity, const std::string& text) const {
    static constexpr const char* kPriorities[] = {"<6>", "<4>", "<3>", "<2>"};
    std::string lines;
    for (const absl::string_view line : absl::StrSplit(text, '\n'))
      absl::StrAppend(&lines, is_journal_ ? kPriorities[severity] : "", line, "\n");
    return lines;
  }

  std::string DescribeGap(uint64_t count) const {
    return Format(google::GLOG_WARNING,
                  absl::StrCat(count,
                               " log lines are missing here, because nobody read the standard "
                               "error of this process. Check the log collector"));
  }

  const bool is_journal_ = IsStderrTheJournal();
  std::atomic<google::LogSeverity> least_severity_ = google::GLOG_INFO;
  RecentLines recent_{kRecentLogBytes};
  LineWriter writer_{STDERR_FILENO, kMaxWaitingLogBytes,
                     [this](uint64_t count) { return DescribeGap(count); }};
};

// It is never destroyed, because threads may log until the process ends.
ServerLogSink* g_server_log = nullptr;

}  // namespace

void StartServerLog() {
  FLAGS_log_utc_time = true;
  FLAGS_logtostderr = false;
  FLAGS_stderrthreshold = google::NUM_SEVERITIES;
  // Disables glog's log files.
  for (int severity = 0; severity < google::NUM_SEVERITIES; ++severity)
    google::SetLogDestination(severity, "");
  g_server_log = new ServerLogSink;
  google::AddLogSink(g_server_log);
  std::atexit(FlushServerLog);
}

void SetServerLogLevel(const std::string& level) {
  if (g_server_log == nullptr) return;
  g_server_log->SetLeastSeverity(level == "error"     ? google::GLOG_ERROR
                                 : level == "warning" ? google::GLOG_WARNING
                                                      : google::GLOG_INFO);
  // The environment variable GLOG_v may have set a verbosity, too.
  static const int kAtStart = FLAGS_v;
  const int verbosity = level == "debug" ? std::max(kAtStart, 1) : kAtStart;
  if (FLAGS_v != verbosity) FLAGS_v = verbosity;
}

std::string RecentServerLog() {
  return g_server_log == nullptr ? "" : g_server_log->recent().Text();
}

void PrintServerError(const std::string& text) {
  if (g_server_log != nullptr) return g_server_log->Add(google::GLOG_ERROR, text);
  std::cerr << text << std::endl;
}

void FlushServerLog() {
  if (g_server_log != nullptr) g_server_log->writer().Flush(kLogFlushTimeout);
}

uint64_t DroppedLogLines() {
  return g_server_log == nullptr ? 0 : g_server_log->writer().dropped();
}

}  // namespace conclave
