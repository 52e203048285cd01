#ifndef CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/ids.h"
#include "common/data/record/record_view.h"
#include "tools/cli/records/record_template.h"
#include "tools/cli/session/progress.h"
#include "tools/inspect/record_filter.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools {

// Prints records on stdout. If the reader of the output closes it, the command ends without an
// error message. On a terminal, control characters other than newlines and tabs are escaped.
class RecordOutput {
 public:
  // Prints the text of the template for each record. Without a template, prints one JSON object per
  // line, and decodes records of __consumer_offsets. `decoder` is nullptr without a schema
  // registry; otherwise it must outlive this object.
  RecordOutput(std::optional<RecordTemplate> text, RecordFilter filter,
               schemas::RecordDecoder* decoder);

  // Prints the record and returns true if it matches the filter. A record that does not match its
  // schema is printed undecoded, with a warning. If the schema registry is unavailable, failed()
  // becomes true, so that a group does not commit the record.
  bool WriteIfMatching(const client::TopicPartition& partition, const RecordView& record);
  // Flushes the output. Afterwards failed() returns true if something could not be written, or if
  // the reader has closed the output.
  void Flush();
  // Flushes the output, and waits until the next program has taken all of it out of the pipe. Call
  // it before records are committed, because a pipe loses its content when its reader ends. Returns
  // at once if stdout is no pipe. If `is_stopping` returns true, the reader gets a few more
  // seconds; then the output fails.
  void FlushAndWaitForReader(const std::function<bool()>& is_stopping);
  bool failed() const { return failed_; }
  // Returns true if a write has failed, or if the output has failed before the reader of a pipe has
  // read all of it.
  bool HasLostRecords() const;
  // Removes the progress line. Call it before anything is printed on stderr.
  void EndProgress() { progress_.reset(); }
  // Reports why the output has failed, and returns the exit code for it.
  int ExitCode() const;

 private:
  void Write(const client::TopicPartition& partition, const RecordView& record,
             const schemas::DecodedRecord& decoded);
  void ReportIfUndecoded(const client::TopicPartition& partition, Offset offset, const char* name,
                         const std::optional<schemas::DecodedPart>& part);
  void WarnOnceAboutSchemaId(const RecordView& record);
  void Put(std::string_view bytes);
  void Fail();
  bool HasUnreadOutput() const;

  const std::optional<RecordTemplate> template_;
  const RecordFilter filter_;
  schemas::RecordDecoder* const decoder_;
  const bool is_terminal_;
  const bool is_pipe_;
  // The text of the current record. It is a member so that its memory is used again.
  std::string text_;
  bool failed_ = false;
  bool has_failed_write_ = false;
  int error_ = 0;
  absl::Status decoder_error_;
  int64_t undecoded_parts_ = 0;
  bool has_warned_about_schema_id_ = false;
  // The numbers of records and bytes for the progress line. The command's thread writes them, and
  // the progress thread reads them.
  std::atomic<uint64_t> records_{0};
  std::atomic<uint64_t> bytes_{0};
  std::optional<Progress> progress_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_RECORD_OUTPUT_H_
