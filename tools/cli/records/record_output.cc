#include "tools/cli/records/record_output.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/records/group_record_text.h"
#include "tools/cli/records/record_text.h"
#include "tools/schemas/wire_format.h"

namespace conclave::tools {
namespace {

// How long a command that was told to stop still waits for the reader of its output.
constexpr std::chrono::seconds kLastWaitForReader(5);
// The kernel does not report that a pipe has become empty, so the command checks at these
// intervals.
constexpr std::chrono::microseconds kShortestPause(20);
constexpr std::chrono::microseconds kLongestPause(20'000);

bool IsPipe(int fd) {
  struct stat status = {};
  return fstat(fd, &status) == 0 && S_ISFIFO(status.st_mode);
}

}  // namespace

RecordOutput::RecordOutput(std::optional<RecordTemplate> text, RecordFilter filter,
                           schemas::RecordDecoder* decoder)
    : template_(std::move(text)),
      filter_(std::move(filter)),
      decoder_(decoder),
      is_terminal_(isatty(STDOUT_FILENO) == 1),
      is_pipe_(IsPipe(STDOUT_FILENO)) {
  std::signal(SIGPIPE, SIG_IGN);
  std::setvbuf(stdout, nullptr, _IOFBF, size_t{1} << 16);
  progress_.emplace(STDOUT_FILENO, [this] {
    return absl::StrCat(records_.load(), " records, ", MegabytesText(bytes_.load()));
  });
}

bool RecordOutput::WriteIfMatching(const client::TopicPartition& partition,
                                   const RecordView& record) {
  if (decoder_ == nullptr || partition.topic == kConsumerOffsetsTopic) {
    if (filter_.requires_fields() && partition.topic != kConsumerOffsetsTopic)
      WarnOnceAboutSchemaId(record);
    if (!filter_.Matches(record)) return false;
    Write(partition, record, {});
    return true;
  }
  if (!decoder_error_.ok() || !filter_.MatchesHeaders(record)) return false;
  const schemas::DecodedRecord decoded = decoder_->Decode(record);
  ReportIfUndecoded(partition, record.offset, "key", decoded.key);
  ReportIfUndecoded(partition, record.offset, "value", decoded.value);
  if (!decoder_error_.ok() || !decoded.Matches(filter_, record)) return false;
  Write(partition, decoded.AppliedTo(record), decoded);
  return true;
}

void RecordOutput::ReportIfUndecoded(const client::TopicPartition& partition, Offset offset,
                                     const char* name,
                                     const std::optional<schemas::DecodedPart>& part) {
  constexpr int64_t kMaxWarnings = 10;
  if (!part || part->status.ok()) return;
  if (!schemas::IsFaultOfRecord(part->status)) {
    Flush();
    decoder_error_ = part->status;
    failed_ = has_failed_write_ = true;
    return;
  }
  if (++undecoded_parts_ > kMaxWarnings) return;
  EndProgress();
  std::cerr << Printable(absl::StrCat("warning: the ", name, " at offset ", offset.value(), " of ",
                                      partition.topic, "-", partition.partition.value(),
                                      " is not decoded: ", part->status.message()))
            << "\n";
  if (undecoded_parts_ == kMaxWarnings) {
    std::cerr << "warning: further records that are not decoded get no warning; --format json "
                 "shows the error of each\n";
  }
}

void RecordOutput::WarnOnceAboutSchemaId(const RecordView& record) {
  if (has_warned_about_schema_id_ || !schemas::FramedValueOf(record)) return;
  has_warned_about_schema_id_ = true;
  EndProgress();
  std::cerr << "warning: the records seem to have a schema id, so --field may not find their "
               "fields. Add --schema-registry URL to decode them\n";
}

void RecordOutput::Write(const client::TopicPartition& partition, const RecordView& record,
                         const schemas::DecodedRecord& decoded) {
  ++records_;
  if (!template_) {
    Put(PrintableJson(partition.topic == kConsumerOffsetsTopic
                          ? GroupRecordToJson(partition, record)
                          : RecordToJson(partition, record, decoded)));
    Put("\n");
    return;
  }
  text_.clear();
  template_->AppendTo(text_, partition, record);
  if (is_terminal_) text_ = PrintableLines(text_);
  Put(text_);
}

void RecordOutput::Flush() {
  if (!failed_ && std::fflush(stdout) != 0) Fail();
  // Without new records there is no write that could fail.
  pollfd output = {STDOUT_FILENO, 0, 0};
  if (!failed_ && poll(&output, 1, 0) > 0 && (output.revents & (POLLERR | POLLHUP)) != 0) {
    failed_ = true;
    error_ = EPIPE;
  }
}

void RecordOutput::FlushAndWaitForReader(const std::function<bool()>& is_stopping) {
  auto running_at = std::chrono::steady_clock::now();
  auto pause = kShortestPause;
  for (Flush(); !failed_ && HasUnreadOutput(); Flush()) {
    const auto now = std::chrono::steady_clock::now();
    if (!is_stopping()) running_at = now;
    if (now - running_at >= kLastWaitForReader) {
      failed_ = has_failed_write_ = true;
      error_ = ECANCELED;
      return;
    }
    std::this_thread::sleep_for(pause);
    pause = std::min(pause * 2, kLongestPause);
  }
}

bool RecordOutput::HasUnreadOutput() const {
  int unread = 0;
  return is_pipe_ && ioctl(STDOUT_FILENO, FIONREAD, &unread) == 0 && unread > 0;
}

bool RecordOutput::HasLostRecords() const {
  return has_failed_write_ || (failed_ && HasUnreadOutput());
}

int RecordOutput::ExitCode() const {
  if (!decoder_error_.ok()) return Report(decoder_error_);
  if (error_ == EPIPE) return kDone;
  if (error_ == ECANCELED) {
    return Report(MakeError(v1::REQUEST_TIMED_OUT,
                            "the command was stopped before the next program in the pipe had read "
                            "all records; the group will deliver the last records again"));
  }
  return Report(MakeError(v1::INVALID_REQUEST, "cannot write to stdout: ", std::strerror(error_)));
}

void RecordOutput::Put(std::string_view bytes) {
  if (!failed_ && std::fwrite(bytes.data(), 1, bytes.size(), stdout) != bytes.size()) Fail();
  bytes_ += bytes.size();
}

void RecordOutput::Fail() {
  failed_ = has_failed_write_ = true;
  error_ = errno;
}

}  // namespace conclave::tools
