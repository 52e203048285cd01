#include "tools/cli/share/consume_jobs.h"

#include <glog/logging.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/blocking/job_runner.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/records/record_output.h"
#include "tools/cli/records/record_text.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/share/job_program.h"

namespace conclave::tools {
namespace {

using client::Job;
using client::JobOutcome;

// A signal for both may end the program this long before it reaches the worker.
constexpr std::chrono::milliseconds kSignalDelay(100);

RecordView ViewOfJob(const Job& job) {
  const v1::Record& record = job.record;
  RecordView view{Offset(record.offset()), record.timestamp_ms(), {}, {}, {}};
  if (record.has_key()) view.key = record.key();
  if (record.has_value()) view.value = record.value();
  for (const v1::RecordHeader& header : record.headers()) {
    view.headers.push_back({header.key(), {}});
    if (header.has_value()) view.headers.back().value = header.value();
  }
  return view;
}

class JobCommand {
 public:
  explicit JobCommand(const JobArguments& arguments)
      : arguments_(arguments),
        program_(arguments.program, arguments.group),
        left_(arguments.count.value_or(INT64_MAX)) {
    if (arguments.program.empty())
      output_.emplace(arguments.text, RecordFilter(), arguments.decoder.get());
  }

  int Run(DataSession& session) {
    if (const auto syntax = output_ ? absl::OkStatus() : program_.CheckSyntax(); !syntax.ok())
      return Report(syntax);
    client::JobRunner::Callbacks callbacks;
    callbacks.handle = [this](const Job& job) {
      if (left_-- <= 0) return JobOutcome::Return();
      return output_ ? Print(job) : Execute(job);
    };
    callbacks.should_stop = [this] { return left_ <= 0 || stop_.received() != 0; };
    callbacks.on_result = [this](const Job& job, JobOutcome outcome, const absl::Status& status) {
      if (status.ok() || outcome.type() == v1::ACKNOWLEDGE_TYPE_RETURN) return;
      has_unconfirmed_jobs_ = true;
      LOG(WARNING) << ToString(job) << " may be delivered again: " << Describe(status);
    };
    client::JobRunner runner(std::move(callbacks), session.transport(), session.executor());
    return ExitCodeAfter(runner.Run({.bootstrap = session.access().bootstrap,
                                     .group = arguments_.group,
                                     .topics = arguments_.topics,
                                     .concurrency = static_cast<size_t>(arguments_.concurrency),
                                     .prefetch = static_cast<size_t>(arguments_.prefetch),
                                     .timeout = session.timeout()}));
  }

 private:
  JobOutcome Print(const Job& job) {
    output_->WriteIfMatching(job.partition, ViewOfJob(job));
    output_->FlushAndWaitForReader([this] { return stop_.received() != 0; });
    if (output_->failed()) left_ = 0;
    return output_->HasLostRecords() ? JobOutcome::Return() : JobOutcome::Accept();
  }

  JobOutcome Execute(const Job& job) {
    const auto result = program_.Run(job, InputOf(job), [&] {
      // The terminal sends Ctrl+C only to this process.
      if (stop_.received() == SIGINT) return SIGINT;
      return arguments_.stops_on_lost_lock && job.IsLockLost() ? SIGTERM : 0;
    });
    if (!result.ok()) {
      left_ = 0;
      const MutexLock lock(mutex_);
      program_error_.Update(result.status());
      // A program may be missing only for this job, which must not stop every worker for ever.
      return ErrorCodeOf(result.status()) == v1::RESOURCE_NOT_FOUND
                 ? JobOutcome::Fail(std::string(result.status().message()))
                 : JobOutcome::Return();
    }
    const int code = result->code;
    if (code == 0) return JobOutcome::Accept();
    // A supervisor may signal the program together with the worker. That is not the fault of the
    // job.
    if (code == ExitCodeForSignal(SIGINT) || code == ExitCodeForSignal(SIGTERM))
      std::this_thread::sleep_for(kSignalDelay);
    if (stop_.received() != 0 && code == ExitCodeForSignal(stop_.received()))
      return JobOutcome::Return();
    LOG(WARNING) << "attempt " << job.delivery_count << " at " << ToString(job)
                 << " has ended with the code " << code << "; the job is "
                 << (code == kRejectExitCode ? "rejected"
                                             : "released, and comes again if it has attempts left. "
                                               "Otherwise the queue gives it up");
    const std::string error = absl::StrCat(
        "exit code ", code, result->last_error.empty() ? "" : ": ", result->last_error);
    return code == kRejectExitCode ? JobOutcome::Reject(error) : JobOutcome::Fail(error);
  }

  std::string InputOf(const Job& job) const {
    if (!arguments_.text) return RecordToJson(job.partition, ViewOfJob(job)) + "\n";
    std::string input;
    arguments_.text->AppendTo(input, job.partition, ViewOfJob(job));
    return input;
  }

  int ExitCodeAfter(absl::Status status) {
    if (output_) output_->EndProgress();
    const MutexLock lock(mutex_);
    status.Update(program_error_);
    if (!status.ok()) return Report(status);
    if (output_ && output_->failed()) return output_->ExitCode();
    // Without --count, a signal is the normal end of the command.
    if (!arguments_.count) return kDone;
    if (left_ > 0) return ExitCodeForSignal(stop_.received());
    return has_unconfirmed_jobs_ ? kRefused : kDone;
  }

  const JobArguments& arguments_;
  const JobProgram program_;
  const StopSignal stop_;
  // Without --exec there is only one job at a time, so this needs no lock.
  std::optional<RecordOutput> output_;
  // The number of jobs that may still start.
  std::atomic<int64_t> left_;
  std::atomic<bool> has_unconfirmed_jobs_ = false;
  Mutex mutex_;
  absl::Status program_error_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace

void AddWorkerOptions(Command& command, JobArguments& jobs) {
  Option* program =
      command
          .AddOption("--exec", jobs.program,
                     "Run this shell command for each record. The exit "
                     "code 0 accepts the "
                     "record, 65 rejects it, and others release it for a retry. See below")
          ->Check(NotEmpty())
          ->ValueName("COMMAND");
  command
      .AddOption("--concurrency", jobs.concurrency, "Number of commands that run at the same time")
      ->Check(Range(1, 1000))
      ->Needs(program)
      ->ShowDefault();
  command
      .AddFlag("--stop-on-lost-lock", jobs.stops_on_lost_lock,
               "Send SIGTERM to a command whose job has lost its lock, because another worker may "
               "run it")
      ->Needs(program);
  command
      .AddOption(
          "--prefetch", jobs.prefetch,
          "Number of records that the worker asks for in advance, which speeds up short jobs")
      ->Check(Range(0, 10'000))

      ->ShowDefault();
}

int ConsumeJobs(const Globals& globals, const JobArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    client::Consumer& lookup = session.MakeConsumer(client::ResetPolicy::kNone);
    for (const auto& [topic, found] :
         session.PartitionsOf(lookup, arguments.topics, session.timeout())) {
      if (!found.ok()) return ReportTopicError(globals, topic, found.status());
    }
    return JobCommand(arguments).Run(session);
  });
}

}  // namespace conclave::tools
