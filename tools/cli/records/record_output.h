#ifndef CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/base/topic_partition.h"
#include "common/data/record/record_view.h"
#include "tools/cli/records/record_template.h"
#include "tools/cli/session/progress.h"

namespace conclave::tools {

// Prints records on stdout. If the reader of the output closes it, the command ends without an
// error message. On a terminal, control characters other than newlines and tabs are escaped.
class RecordOutput {
 public:
  // Prints the text of the template for each record. Without a template, prints one JSON object per
  // line, and decodes records of __consumer_offsets.
  explicit RecordOutput(std::optional<RecordTemplate> text);

  void Write(const client::TopicPartition& partition, const RecordView& record);
  // Flushes the output. Afterwards failed() returns true if something could not be written, or if
  // the reader has closed the output.
  void Flush();
  bool failed() const { return failed_; }
  // Returns true if a write has failed, or if the reader has closed a pipe that still holds output.
  bool HasLostRecords() const;
  // Removes the progress line. Call it before anything is printed on stderr.
  void EndProgress() { progress_.reset(); }
  // Reports the write error and returns the exit code for it.
  int ExitCode() const;

 private:
  void Put(std::string_view bytes);
  void Fail();

  const std::optional<RecordTemplate> template_;
  const bool is_terminal_;
  // The text of the current record. It is a member so that its memory is used again.
  std::string text_;
  bool failed_ = false;
  bool has_failed_write_ = false;
  int error_ = 0;
  // Written by the command's thread and read by the thread of the progress line.
  std::atomic<uint64_t> records_{0};
  std::atomic<uint64_t> bytes_{0};
  std::optional<Progress> progress_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_
