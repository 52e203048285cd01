#include "tools/cli/produce/produce_records.h"

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/produce/failed_lines.h"
#include "tools/cli/produce/input_transaction.h"
#include "tools/cli/produce/line_input.h"
#include "tools/cli/produce/send_window.h"
#include "tools/cli/records/record_text.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/session/progress.h"
#include "tools/cli/session/topic_error.h"

namespace conclave::tools {
namespace {

// The time without acknowledgements after which the progress line mentions it.
constexpr Duration kReportedPause = Duration::Seconds(2);
// How long the command waits for the producer to close. Records are still open only if the command
// gave up after a signal; they fail after this time.
constexpr Duration kCloseTimeout = Duration::Seconds(2);

// Returns true for the times from 2001 to 2286 in seconds, which are in 1970 as milliseconds.
bool LooksLikeSeconds(int64_t timestamp) {
  return timestamp >= 1'000'000'000 && timestamp < 10'000'000'000;
}

// Counts the outcomes of all records. Thread-safe: the executor, the command's thread and the
// thread of the progress line use it at the same time.
class Tally {
 public:
  // Starts to measure how long no record has been acknowledged.
  Tally(const Clock& clock, bool answered, bool has_lines)
      : clock_(clock),
        answered_(answered),
        has_lines_(has_lines),
        last_acknowledged_(clock.Now()) {}

  // Counts the outcome of the record that came from this line of the input.
  void Delivered(uint64_t line, const absl::Status& status, size_t bytes) {
    const MutexLock lock(mutex_);
    if (status.ok()) {
      const MonotonicTime now = clock_.Now();
      longest_gap_ = std::max(longest_gap_, now - last_acknowledged_);
      last_acknowledged_ = now;
      ++passed_;
      bytes_ += bytes;
      return;
    }
    failed_.Add(line, status);
    if (!first_failure_.ok()) return;
    first_failure_ = has_lines_ ? MakeError(ErrorCodeOf(status), "line ", line, ": ",
                                            std::string(status.message()))
                                : status;
  }

  // Returns the first error of a record, with its line. Returns OK if none has failed.
  absl::Status FirstFailure() {
    const MutexLock lock(mutex_);
    return first_failure_;
  }

  std::string Line() {
    const MutexLock lock(mutex_);
    const Duration quiet = clock_.Now() - last_acknowledged_;
    return absl::StrCat(passed_, answered_ ? " acknowledged, " : " sent, ", MegabytesText(bytes_),
                        failed_.count() > 0 ? absl::StrCat(", ", failed_.count(), " failed") : "",
                        quiet >= kReportedPause
                            ? absl::StrCat(", none for ", Decimals(quiet.seconds(), 0), " s")
                            : "");
  }

  int Show(const Globals& globals, Duration took) {
    const MutexLock lock(mutex_);
    // If the last records failed, the time since the last acknowledgement is also a gap.
    if (failed_.count() > 0) {
      longest_gap_ = std::max(longest_gap_, clock_.Now() - last_acknowledged_);
    }
    if (globals.json()) {
      Json shown = {{"acknowledged", answered_ ? passed_ : 0},
                    {"failed", failed_.count()},
                    {"bytes", bytes_},
                    {"seconds", took.seconds()},
                    {"longest_gap_seconds", longest_gap_.seconds()}};
      if (!answered_) shown.Set("sent", passed_);
      PrintJson(shown);
    } else {
      PrintTable({answered_ ? "ACKNOWLEDGED" : "SENT", "FAILED", "BYTES", "SECONDS", "LONGEST GAP"},
                 {{std::to_string(passed_), std::to_string(failed_.count()), std::to_string(bytes_),
                   Decimals(took.seconds(), 3), Decimals(longest_gap_.seconds(), 3)}});
    }
    if (failed_.count() == 0) return kDone;
    // A broker was reached, because the topic was found. So the exit code is always kRefused.
    if (!has_lines_) {
      Report(failed_.first());
      return kRefused;
    }
    std::string text =
        absl::StrCat(failed_.count(), " of ", passed_ + failed_.count(),
                     passed_ + failed_.count() == 1 ? " record" : " records", " failed:");
    for (const std::string& cause : failed_.Describe()) absl::StrAppend(&text, "\n  ", cause);
    Report(MakeError(ErrorCodeOf(failed_.first()), std::move(text)));
    return kRefused;
  }

 private:
  const Clock& clock_;
  // False with acks=0, because brokers do not answer then.
  const bool answered_;
  // False if the whole input is one record.
  const bool has_lines_;
  Mutex mutex_;
  // The time of the last acknowledgement, or the start of the command before the first one.
  MonotonicTime last_acknowledged_ ABSL_GUARDED_BY(mutex_);
  // The longest time without an acknowledgement.
  Duration longest_gap_ ABSL_GUARDED_BY(mutex_);
  // The number of acknowledged records, or of sent ones with acks=0.
  uint64_t passed_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  FailedLines failed_ ABSL_GUARDED_BY(mutex_);
  absl::Status first_failure_ ABSL_GUARDED_BY(mutex_);
};

size_t ContentBytes(const client::ProducerRecord& record) {
  return (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
}

// A byte can take six characters in JSON, such as \u0000.
constexpr size_t kJsonBytesPerByte = 6;

// Returns the maximum length of a line. A longer record would not fit into the producer's buffer,
// or into a batch of any topic.
size_t LongestLine(const ProduceArguments& arguments) {
  const size_t longest_record = client::ProducerOptions().buffer_bytes;
  return arguments.format == "json" ? longest_record * kJsonBytesPerByte : longest_record;
}

// Sends the lines of an input as records. After a signal it stops reading, and continues to send
// the lines that were read, for up to --timeout.
class ProduceRun {
 public:
  ProduceRun(DataSession& session, const ProduceArguments& arguments, LineInput& input)
      : session_(session),
        arguments_(arguments),
        input_(input),
        tally_(session.clock(), arguments.acks != "0", !IsRaw()),
        window_(session.timeout(), client::ProducerOptions().buffer_bytes) {
    if (arguments.key_separator_given) separator_ = arguments.key_separator;
    for (const std::string& header : arguments.headers) {
      const size_t equals = header.find('=');
      headers_.emplace_back(header.substr(0, equals), header.substr(equals + 1));
    }
  }

  int Run(const Globals& globals) {
    const MonotonicTime begun = session_.clock().Now();
    std::optional<Progress> progress;
    progress.emplace(input_.fd(), [this] { return tally_.Line(); });
    const absl::Status read = IsRaw() ? SendWholeInput() : SendLines();
    session_.FlushProducer([this] { return IsOutOfTime(); });
    session_.CloseProducer(kCloseTimeout);
    progress.reset();
    const int exit_code = tally_.Show(globals, session_.clock().Now() - begun);
    if (!read.ok()) return Report(read);
    if (stop_.received() == 0 || input_.at_end()) return exit_code;
    std::cerr << "conclave: stopped by " << SignalName(stop_.received()) << DescribeStop(exit_code)
              << std::endl;
    return exit_code == kDone ? ExitCodeForSignal(stop_.received()) : exit_code;
  }

  // Sends the input in a transaction that has begun, and ends the transaction.
  int RunIn(InputTransaction& transaction, const Globals& globals) {
    const MonotonicTime begun = session_.clock().Now();
    std::optional<Progress> progress;
    progress.emplace(input_.fd(), [this] { return tally_.Line(); });
    absl::Status status = IsRaw() ? SendWholeInput() : SendLines();
    // A signal may also have ended the program that writes the input, before it was complete.
    const int signal = stop_.received();
    status.Update(tally_.FirstFailure());
    if (status.ok() && signal == 0) {
      status = transaction.Commit();
      progress.reset();
      if (status.ok()) return tally_.Show(globals, session_.clock().Now() - begun);
      Report(MakeError(ErrorCodeOf(status), std::string(status.message()), TimeoutAdvice(begun)));
      return HasNoEffect(ErrorCodeOf(status)) ? kRefused : kUnreachable;
    }
    progress.reset();
    transaction.Abort();
    if (signal != 0) {
      std::cerr << "conclave: stopped by " << SignalName(signal) << "; nothing was stored"
                << std::endl;
      return ExitCodeForSignal(signal);
    }
    Report(MakeError(ErrorCodeOf(status), std::string(status.message()), ". Nothing was stored",
                     TimeoutAdvice(begun)));
    return kRefused;
  }

 private:
  std::string TimeoutAdvice(MonotonicTime begun) const {
    if (session_.clock().Now() - begun < Duration::Seconds(arguments_.transaction_timeout_seconds))
      return "";
    return ". The input took longer than --transaction-timeout allows";
  }

  // Returns true if the whole input is one record.
  bool IsRaw() const { return arguments_.format == "raw"; }

  // Says which part of the input was sent before a signal stopped the command.
  std::string DescribeStop(int exit_code) const {
    if (IsRaw()) return absl::StrCat(" before the end of ", input_.name(), "; nothing was sent");
    return absl::StrCat(" after line ", input_.lines(), " of ", input_.name(),
                        exit_code == kDone ? "; all lines up to there were sent successfully"
                                           : "; see above for what was not stored");
  }

  absl::Status SendLines() {
    return input_.ForEachLine(stop_, [this](uint64_t number, absl::StatusOr<std::string> line) {
      const auto is_doomed = [this] { return arguments_.atomic && !tally_.FirstFailure().ok(); };
      if (!is_doomed()) SendLine(number, std::move(line));
      if (is_doomed()) input_.Abandon();
    });
  }

  absl::Status SendWholeInput() {
    auto bytes = input_.ReadAll(stop_);
    if (!bytes.ok()) return bytes.status();
    if (input_.at_end()) SendLine(1, std::move(bytes));
    return absl::OkStatus();
  }

  void SendLine(uint64_t number, absl::StatusOr<std::string> line) {
    auto record = line.ok() ? ToRecord(*std::move(line)) : line.status();
    if (!record.ok()) return tally_.Delivered(number, record.status(), 0);
    if (LooksLikeSeconds(record->timestamp_ms.value_or(0)) &&
        !std::exchange(warned_of_seconds_, true)) {
      std::cerr << "conclave: the timestamp of line " << number
                << " is in 1970; timestamps are milliseconds, not seconds" << std::endl;
    }
    record->topic = arguments_.topic;
    if (arguments_.key) record->key = arguments_.key;
    record->headers.insert(record->headers.end(), headers_.begin(), headers_.end());
    if (!arguments_.keep_partitions) record->partition.reset();
    if (arguments_.partition >= 0) record->partition = PartitionIndex(arguments_.partition);
    const size_t bytes = ContentBytes(*record);
    const absl::Status taken = session_.Send(
        *record,
        [this, number, bytes, size = client::BufferBytes(*record),
         sent_at = session_.clock().Now()](const client::Delivery& delivery) {
          const Duration latency = session_.clock().Now() - sent_at;
          if (delivery.status.ok()) {
            window_.Acknowledged(size, latency);
          } else if (latency >= session_.timeout() / 2) {
            window_.TimedOut();
          }
          tally_.Delivered(number, delivery.status, bytes);
        },
        [this] { return IsOutOfTime(); }, window_.bytes());
    if (!taken.ok()) tally_.Delivered(number, taken, 0);
  }

  absl::StatusOr<client::ProducerRecord> ToRecord(std::string line) const {
    return arguments_.format == "json" ? RecordFromJson(line)
                                       : RecordFromLine(std::move(line), separator_);
  }

  // Returns true if a signal was received and the time for sending the remaining lines is over.
  bool IsOutOfTime() {
    if (stop_.received() == 0) return false;
    if (arguments_.atomic) return true;
    const MonotonicTime now = session_.clock().Now();
    if (!give_up_at_) give_up_at_ = now + session_.timeout();
    return now >= *give_up_at_;
  }

  DataSession& session_;
  const ProduceArguments& arguments_;
  LineInput& input_;
  std::optional<std::string> separator_;
  // The headers that are added to every record.
  std::vector<std::pair<std::string, std::optional<std::string>>> headers_;
  Tally tally_;
  SendWindow window_;
  const StopSignal stop_;
  std::optional<MonotonicTime> give_up_at_;
  bool warned_of_seconds_ = false;
};

}  // namespace

int ProduceRecords(const Globals& globals, const ProduceArguments& arguments) {
  auto input = LineInput::Open(arguments.file, LongestLine(arguments));
  if (!input.ok()) return Report(input.status());
  return WithDataSession(globals, [&](DataSession& session) -> int {
    // Checks that the cluster and the topic exist before the input is read.
    session.MakeConsumer(client::ResetPolicy::kNone);
    const auto partitions = session.Partitions(arguments.topic);
    if (!partitions.ok()) return ReportTopicError(globals, arguments.topic, partitions.status());
    client::ProducerOptions options;
    options.acks = *AcksFromText(arguments.acks);
    options.compression = *CompressionFromText(arguments.compression);
    options.idempotent = !arguments.no_idempotence;
    BoundDelivery(Duration::Seconds(globals.timeout_seconds), options);
    if (arguments.atomic) {
      InputTransaction transaction(session, arguments, std::move(options));
      if (const absl::Status begun = transaction.Begin(); !begun.ok()) return Report(begun);
      return ProduceRun(session, arguments, **input).RunIn(transaction, globals);
    }
    session.MakeProducer(std::move(options));
    return ProduceRun(session, arguments, **input).Run(globals);
  });
}

}  // namespace conclave::tools
