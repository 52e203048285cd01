// Processes records as a member of the group "workers", until SIGTERM or Ctrl+C ends it. Commits
// the offsets of records after the work, so that the group processes each record at least once.
#include <conclave/client/base/client_runtime.h>
#include <conclave/client/group/group_consumer.h>
#include <conclave/common/base/error/error.h>
#include <glog/logging.h>

#include <atomic>
#include <csignal>
#include <iostream>
#include <memory>

using namespace conclave;
using namespace conclave::client;

std::atomic<bool> stop = false;

// Writes the library's log messages to the program's own log. Called on any thread.
class LibraryLog : public google::LogSink {
  void send(google::LogSeverity severity, const char*, const char*, int,
            const google::LogMessageTime&, const char* message, size_t length) override {
    std::clog << "library " + std::string(google::GetLogSeverityName(severity)) + ": " +
                     std::string(message, length) + "\n";
  }
};

// Polls, works, commits, and begins again. Calls `done` after `stop` is set, or if Poll() fails.
void Work(GroupConsumer& consumer, Executor& executor, GroupConsumer::Done done) {
  if (stop) return done(absl::OkStatus());
  const MonotonicTime deadline = executor.clock().Now() + Duration::Seconds(1);
  consumer.Poll(100, deadline, [&, done = std::move(done)](Consumer::PollResult result) mutable {
    if (!result.ok()) return done(result.status());
    // Do long work on another thread. On this one it would delay the member's heartbeats.
    for (const PartitionRecords& part : *result) {
      for (const RecordView& record : part.records) {
        std::cout << record.offset << ": " << record.value.value_or("(null)") << std::endl;
      }
    }
    consumer.Commit([&, done = std::move(done)](const absl::Status& status) mutable {
      // After an error the group may read these records again.
      if (!status.ok()) std::cerr << "not committed: " << Describe(status) << std::endl;
      Work(consumer, executor, std::move(done));
    });
  });
}

int main(int argc, char** argv) {
  if (argc != 3) {
    std::cerr << "usage: worker BROKER_HOST:PORT TOPIC" << std::endl;
    return 2;
  }
  for (int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { stop = true; });

  google::InitGoogleLogging(argv[0]);
  LibraryLog log;
  google::AddLogSink(&log);
  // No log files, and nothing on stderr.
  for (int severity = 0; severity < google::NUM_SEVERITIES; ++severity) {
    google::SetLogDestination(severity, "");
  }
  FLAGS_stderrthreshold = google::NUM_SEVERITIES;

  GroupConsumerOptions options;
  options.consumer.bootstrap = {argv[1]};
  options.consumer.reset = ResetPolicy::kEarliest;
  options.group = "workers";
  options.auto_commit = false;
  ClientRuntime runtime;
  auto consumer = std::make_unique<GroupConsumer>(options, runtime.transport(), runtime.executor(),
                                                  runtime.random());
  absl::Status status = runtime.Await<absl::Status>([&](auto done) {
    consumer->Subscribe({argv[2]});
    Work(*consumer, runtime.executor(), std::move(done));
  });
  // Leaves the group, so that other members get the partitions at once.
  status.Update(runtime.Await<absl::Status>([&](auto done) { consumer->Close(std::move(done)); }));
  runtime.Run([&] { consumer.reset(); });
  google::RemoveLogSink(&log);
  if (!status.ok()) std::cerr << Describe(status) << std::endl;
  return status.ok() ? 0 : 1;
}
