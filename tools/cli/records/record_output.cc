#include "tools/cli/records/record_output.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/records/group_record_text.h"
#include "tools/cli/records/record_text.h"

namespace conclave::tools {

RecordOutput::RecordOutput(std::optional<RecordTemplate> text)
    : template_(std::move(text)), is_terminal_(isatty(STDOUT_FILENO) == 1) {
  std::signal(SIGPIPE, SIG_IGN);
  std::setvbuf(stdout, nullptr, _IOFBF, size_t{1} << 16);
  progress_.emplace(STDOUT_FILENO, [this] {
    return absl::StrCat(records_.load(), " records, ", MegabytesText(bytes_.load()));
  });
}

void RecordOutput::Write(const client::TopicPartition& partition, const RecordView& record) {
  ++records_;
  if (!template_) {
    Put(PrintableJson(partition.topic == kConsumerOffsetsTopic
                          ? GroupRecordToJson(partition, record)
                          : RecordToJson(partition, record)));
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

bool RecordOutput::HasLostRecords() const {
  int unread = 0;
  return has_failed_write_ ||
         (failed_ && ioctl(STDOUT_FILENO, FIONREAD, &unread) == 0 && unread > 0);
}

int RecordOutput::ExitCode() const {
  if (error_ == EPIPE) return kDone;
  return Report(MakeError(v1::INVALID_REQUEST,
                          absl::StrCat("cannot write to stdout: ", std::strerror(error_))));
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
