#include "tools/cli/bench/bench_failover.h"

#include <signal.h>

#include <atomic>
#include <iostream>
#include <memory>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bench/bench_run.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/session/data_session.h"
#include "tools/measure/ack_gaps.h"
#include "tools/measure/pacer.h"

namespace conclave::tools {
namespace {

struct FailoverArguments : BenchArguments {
  double rate = 1000;
  int seconds = 60;
  int threshold_ms = 50;
  std::optional<int32_t> partition;
  bool announce = false;
};

// Set by SIGINT and SIGTERM. The measurement then ends early, and its results are printed.
std::atomic<bool> asked_to_end{false};

void AskToEnd(int) { asked_to_end.store(true, std::memory_order_relaxed); }

// Sends records at a steady rate, even if some of them fail.
class FailoverRun {
 public:
  FailoverRun(DataSession& session, const FailoverArguments& arguments,
              std::vector<PartitionIndex> partitions)
      : session_(session),
        arguments_(arguments),
        records_(arguments.seed, arguments.record_size),
        partitions_(std::move(partitions)),
        gaps_(Duration::Milliseconds(arguments.threshold_ms)),
        places_(static_cast<size_t>(arguments.rate * arguments.seconds) + 1) {}

  absl::Status Run() {
    const MonotonicTime begun = session_.clock().Now();
    session_.Run([&] {
      for (const PartitionIndex partition : partitions_) {
        gaps_.Begin(partition.value(), begun, session_.clock().WallNow());
      }
    });
    const MonotonicTime until = begun + Duration::Seconds(arguments_.seconds);
    absl::Status refused;
    sent_ = RunPaced(session_.clock(), SystemSleep(), Schedule(begun, arguments_.rate),
                     places_.size(), [&](uint64_t number, MonotonicTime) {
                       refused = Send(number);
                       // Stops at the end time, even if records are still due because a send had to
                       // wait for buffer space.
                       return refused.ok() && session_.clock().Now() < until &&
                              !hopeless_.load(std::memory_order_relaxed) &&
                              !asked_to_end.load(std::memory_order_relaxed);
                     });
    session_.FlushProducer();
    const MonotonicTime ended = session_.clock().Now();
    session_.Run([&] { gaps_.End(ended); });
    measured_.took = ended - begun;
    session_.CloseProducer(Duration::Seconds(10));
    places_.resize(sent_);
    return refused;
  }

  // Valid after Run().
  const AckGaps& gaps() const { return gaps_; }
  const Measured& measured() const { return measured_; }
  const std::vector<Place>& places() const { return places_; }
  uint64_t sent() const { return sent_; }
  // The error of the first record that failed.
  const absl::Status& first_error() const { return first_error_; }

 private:
  absl::Status Send(uint64_t number) {
    client::ProducerRecord record;
    record.topic = arguments_.topic;
    record.partition = partitions_[number % partitions_.size()];
    record.value = records_.Make(number);
    return session_.Send(
        record, [this, number](const client::Delivery& delivery) { Delivered(number, delivery); });
  }

  // Used only on the executor.
  void Delivered(uint64_t number, const client::Delivery& delivery) {
    if (!delivery.status.ok()) {
      if (first_error_.ok()) first_error_ = delivery.status;
      if (measured_.records == 0) hopeless_.store(true, std::memory_order_relaxed);
      return;
    }
    // Scripts that kill nodes wait for this message.
    if (arguments_.announce && measured_.records == 0) {
      std::cerr << "conclave: records are acknowledged" << std::endl;
    }
    const int32_t partition = delivery.partition.partition.value();
    gaps_.Acknowledged(partition, session_.clock().Now(), session_.clock().WallNow());
    places_[number] = {partition, delivery.offset.value()};
    ++measured_.records;
    measured_.bytes += arguments_.record_size;
    measured_.hash.Add(records_.Make(number));
  }

  DataSession& session_;
  const FailoverArguments& arguments_;
  const BenchRecords records_;
  const std::vector<PartitionIndex> partitions_;
  uint64_t sent_ = 0;
  // True if a record failed before any record was acknowledged, so that there is nothing to
  // measure.
  std::atomic<bool> hopeless_{false};
  // While records are in flight, these members are used only on the executor.
  AckGaps gaps_;
  std::vector<Place> places_;
  Measured measured_;
  absl::Status first_error_;
};

Json GapJson(const AckGaps::Gap& gap) {
  return {{"partition", gap.partition},
          {"begin_unix_ms", gap.begin.unix_millis()},
          {"ms", static_cast<double>(gap.length.microseconds()) / 1e3}};
}

// Prints the results. `unacknowledged` is the number of records that are stored but were not
// acknowledged; nullopt if the records could not be read back.
void PrintFailover(const Globals& globals, const FailoverRun& run,
                   std::optional<uint64_t> unacknowledged) {
  const Measured& measured = run.measured();
  if (globals.json()) {
    Json gaps = Json::Array();
    for (const AckGaps::Gap& gap : run.gaps().gaps()) gaps.Add(GapJson(gap));
    PrintJson(
        {{"bench", "failover"},
         {"sent", run.sent()},
         {"acknowledged", measured.records},
         {"unacknowledged_and_stored", unacknowledged ? Json(*unacknowledged) : Json(nullptr)},
         {"first_error",
          run.first_error().ok() ? Json(nullptr) : Json(Describe(run.first_error()))},
         {"seconds", measured.took.seconds()},
         {"longest_gap", GapJson(run.gaps().longest())},
         {"gaps", gaps},
         {"content_hash", measured.hash.text()},
         {"verified", unacknowledged.has_value()}});
    return;
  }
  PrintTable(
      {"SENT", "ACKNOWLEDGED", "FAILED", "SECONDS", "LONGEST GAP MS", "CONTENT HASH", "VERIFIED"},
      {{std::to_string(run.sent()), std::to_string(measured.records),
        std::to_string(run.sent() - measured.records), Decimals(measured.took.seconds(), 1),
        MillisecondsText(static_cast<uint64_t>(run.gaps().longest().length.nanoseconds())),
        measured.hash.text(), unacknowledged ? "yes" : "no"}});
  if (!run.first_error().ok()) {
    std::cerr << "conclave: the first error: " << Describe(run.first_error()) << "\n";
  }
  if (run.gaps().gaps().empty()) return;
  std::vector<std::vector<std::string>> rows;
  for (const AckGaps::Gap& gap : run.gaps().gaps()) {
    rows.push_back({std::to_string(gap.begin.unix_millis()), std::to_string(gap.partition),
                    MillisecondsText(static_cast<uint64_t>(gap.length.nanoseconds()))});
  }
  std::cout << "\n";
  PrintTable({"GAP FROM (UNIX MS)", "PARTITION", "MS"}, rows);
}

int BenchFailover(const Globals& globals, const FailoverArguments& given) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    const auto count = static_cast<uint64_t>(given.rate * given.seconds);
    if (const absl::Status few = CheckCount(count); !few.ok()) return Report(few);
    session.MakeConsumer(client::ResetPolicy::kNone);
    const auto from = EndsOf(session, given.topic);
    if (!from.ok()) return Report(from.status());
    std::vector<PartitionIndex> partitions;
    for (const auto& [partition, end] : *from) {
      if (!given.partition || *given.partition == partition.value()) {
        partitions.push_back(partition);
      }
    }
    if (partitions.empty()) {
      return Report(MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ", given.topic,
                              " has no partition ", *given.partition, "; its partitions are 0 to ",
                              from->size() - 1));
    }
    client::ProducerOptions options;
    options.acks = *AcksFromText(given.acks);
    BoundDelivery(Duration::Seconds(globals.timeout_seconds), options);
    session.MakeProducer(std::move(options));
    signal(SIGINT, AskToEnd);
    signal(SIGTERM, AskToEnd);
    FailoverRun run(session, given, partitions);
    const absl::Status taken = run.Run();
    if (!taken.ok()) return Report(taken);
    if (run.measured().records == 0 && !run.first_error().ok()) {
      return Report(MakeError(ErrorCodeOf(run.first_error()), "none of ", run.sent(),
                              " records was acknowledged. The first error: ",
                              std::string(run.first_error().message())));
    }
    BenchArguments sent = given;
    sent.records = run.sent();
    const auto read = ReadBack(session, sent, *from, run.places());
    if (!read.ok()) {
      // If the data is wrong, only this error matters. After other errors the measured results are
      // still useful.
      if (ErrorCodeOf(read.status()) != v1::CORRUPT_MESSAGE)
        PrintFailover(globals, run, std::nullopt);
      return Report(read.status());
    }
    if (read->records != run.measured().records || read->hash != run.measured().hash) {
      return Report(WrongData(absl::StrCat(
          run.measured().records, " records were acknowledged (content hash ",
          run.measured().hash.text(), "), but ", read->records, " of them are in the log (",
          read->hash.text(), "). Acknowledged records were lost")));
    }
    PrintFailover(globals, run, read->unacknowledged);
    return kDone;
  });
}

}  // namespace

void AddBenchFailoverCommand(Command* bench, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<FailoverArguments>();
  Command* command =
      AddBenchVerb(bench, "failover",
                   "Send records at a steady rate while you stop or kill nodes, and report how "
                   "long each partition had no acknowledgements. Afterwards, every acknowledged "
                   "record must be in the log exactly once. SIGINT or SIGTERM ends the test early",
                   *arguments);
  AddAcksOption(command, *arguments);
  command->AddOption("--rate", arguments->rate, "Records per second")
      ->Check(Number(1, 1e6))
      ->ShowDefault();
  command->AddOption("--seconds", arguments->seconds, "Duration of the test, in seconds")
      ->Transform(DurationToSeconds())
      ->Check(Range(1, 86'400))
      ->ShowDefault();
  command
      ->AddOption("--threshold-ms", arguments->threshold_ms,
                  "List all gaps of at least this length, in milliseconds")
      ->Transform(DurationToMilliseconds())
      ->Check(Range(1, 3'600'000))
      ->ShowDefault();
  AddPartitionOption(command, arguments->partition);
  command->AddFlag("--announce", arguments->announce,
                   "Print a message on stderr when the first record is acknowledged, for scripts "
                   "that kill nodes");
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return BenchFailover(globals, *arguments); };
  });
}

}  // namespace conclave::tools
