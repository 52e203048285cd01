#include <atomic>
#include <memory>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bench/bench_failover.h"
#include "tools/cli/bench/bench_groups.h"
#include "tools/cli/bench/bench_latency.h"
#include "tools/cli/bench/bench_run.h"
#include "tools/cli/bench/commands.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/session/progress.h"

namespace conclave::tools {
namespace {

double PerSecond(double amount, Duration took) {
  return took.nanoseconds() > 0 ? amount / took.seconds() : 0;
}

// Prints the results of a benchmark. `hash` is the hash of the records' contents; it is empty if it
// was not computed.
void PrintThroughput(const Globals& globals, const char* what, const Measured& measured,
                     const std::string& hash, bool verified) {
  const Histogram& latency = measured.latency;
  const double megabytes = PerSecond(static_cast<double>(measured.bytes) / 1e6, measured.took);
  const double records = PerSecond(static_cast<double>(measured.records), measured.took);
  if (globals.json()) {
    PrintJson({{"bench", what},
               {"records", measured.records},
               {"bytes", measured.bytes},
               {"seconds", measured.took.seconds()},
               {"mb_per_second", megabytes},
               {"records_per_second", records},
               {"latency_us", LatencyJson(latency)},
               {"content_hash", hash.empty() ? Json(nullptr) : Json(hash)},
               {"verified", verified}});
    return;
  }
  PrintTable(
      {"RECORDS", "SECONDS", "MB/S", "RECORDS/S", "P50 MS", "P99 MS", "P99.9 MS", "MAX MS",
       "CONTENT HASH", "VERIFIED"},
      {{std::to_string(measured.records), Decimals(measured.took.seconds(), 3),
        Decimals(megabytes, 1), Decimals(records, 0), MillisecondsText(latency.Percentile(50)),
        MillisecondsText(latency.Percentile(99)), MillisecondsText(latency.Percentile(99.9)),
        MillisecondsText(latency.max()), hash.empty() ? "-" : hash, verified ? "yes" : "no"}});
}

// Sends all records as fast as the producer accepts them.
class Sending {
 public:
  Sending(DataSession& session, const BenchArguments& arguments)
      : session_(session),
        arguments_(arguments),
        count_(arguments.count()),
        places_(count_),
        sent_(count_ / kLatencyEvery + 1) {}

  absl::StatusOr<Measured> Run() {
    const BenchRecords records(arguments_.seed, arguments_.record_size);
    const Progress progress(
        -1, [&] { return absl::StrCat(done_.load(), " of ", count_, " acknowledged"); });
    const MonotonicTime begun = session_.clock().Now();
    client::ProducerRecord record;
    record.topic = arguments_.topic;
    record.value.emplace();
    uint64_t sent = 0;
    for (uint64_t i = 0; i < count_; ++i) {
      // The first failed record ends the run, because it was already retried until the timeout.
      if (failed_.load(std::memory_order_relaxed) > 0) break;
      if (arguments_.keys > 0) record.key = arguments_.KeyOf(i);
      records.MakeIn(*record.value, i);
      if (i % kLatencyEvery == 0) sent_[i / kLatencyEvery] = session_.clock().Now();
      // The callback captures only two words, which need no memory allocation.
      const absl::Status taken = session_.Send(
          record, [this, i](const client::Delivery& delivery) { Delivered(i, delivery); });
      if (!taken.ok()) return taken;
      ++sent;
    }
    session_.FlushProducer();
    measured_.took = session_.clock().Now() - begun;
    session_.CloseProducer(Duration::Seconds(10));
    if (failed_ > 0) {
      return MakeError(
          ErrorCodeOf(first_error_), failed_.load(), " of ", sent,
          " records failed, so the run of ", count_,
          " records was stopped. The first error: ", std::string(first_error_.message()));
    }
    // Computes the hash outside of the measured time.
    for (uint64_t i = 0; i < count_; ++i) {
      records.MakeIn(*record.value, i);
      measured_.hash.Add(*record.value);
    }
    measured_.records = count_;
    measured_.bytes = count_ * arguments_.record_size;
    return std::move(measured_);
  }

  const std::vector<Place>& places() const { return places_; }

 private:
  // Measures every 16th record, because reading the clock for each one would take a tenth of the
  // time of a small record.
  static constexpr uint64_t kLatencyEvery = 16;

  // Called on the executor, which also owns the members that it changes.
  void Delivered(uint64_t i, const client::Delivery& delivery) {
    if (!delivery.status.ok()) {
      if (failed_.load(std::memory_order_relaxed) == 0) first_error_ = delivery.status;
      failed_.fetch_add(1, std::memory_order_relaxed);
      return;
    }
    done_.store(done_.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    if (i % kLatencyEvery == 0) {
      const Duration took = session_.clock().Now() - sent_[i / kLatencyEvery];
      measured_.latency.Add(static_cast<uint64_t>(took.nanoseconds()));
    }
    places_[i] = {delivery.partition.partition.value(), delivery.offset.value()};
  }

  DataSession& session_;
  const BenchArguments& arguments_;
  const uint64_t count_;
  std::vector<Place> places_;
  std::vector<MonotonicTime> sent_;
  Measured measured_;
  absl::Status first_error_;
  std::atomic<uint64_t> failed_{0};
  std::atomic<uint64_t> done_{0};
};

int BenchProduce(const Globals& globals, const BenchArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    if (const absl::Status few = CheckCount(arguments.count()); !few.ok()) return Report(few);
    session.MakeConsumer(client::ResetPolicy::kNone);
    const auto from = EndsOf(session, arguments.topic);
    if (!from.ok()) return Report(from.status());
    client::ProducerOptions options;
    options.acks = *AcksFromText(arguments.acks);
    options.compression = *CompressionFromText(arguments.compression);
    options.batch_bytes = arguments.batch_bytes;
    options.request_bytes = arguments.request_bytes;
    options.buffer_bytes = arguments.buffer_bytes;
    BoundDelivery(Duration::Seconds(globals.timeout_seconds), options);
    session.MakeProducer(std::move(options));
    Sending sending(session, arguments);
    const auto measured = sending.Run();
    if (!measured.ok()) return Report(measured.status());
    if (!arguments.no_verify) {
      if (*AcksFromText(arguments.acks) == v1::ACKS_NONE) {
        const absl::Status awaited =
            AwaitStored(session, arguments.topic, *from, measured->records);
        if (!awaited.ok()) return Report(awaited);
      }
      const absl::Status right = Verify(session, arguments, *from, sending.places(), *measured);
      if (!right.ok()) return Report(right);
    }
    PrintThroughput(globals, "produce", *measured, measured->hash.text(), !arguments.no_verify);
    return kDone;
  });
}

int BenchConsume(const Globals& globals, const BenchArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    if (const absl::Status few = CheckCount(arguments.count()); !few.ok()) return Report(few);
    session.MakeConsumer(client::ResetPolicy::kEarliest);
    const auto measured = ReadAll(session, arguments);
    if (!measured.ok()) return Report(measured.status());
    if (measured->records != arguments.count()) {
      return Report(WrongData(absl::StrCat(
          "the topic contains only ", measured->records, " of ", arguments.count(),
          " records; use the --records and --seed of the 'bench produce' that wrote them")));
    }
    PrintThroughput(globals, "consume", *measured, arguments.no_verify ? "" : measured->hash.text(),
                    !arguments.no_verify);
    return kDone;
  });
}

void AddCountOptions(Command* command, BenchArguments& arguments) {
  Option* records =
      command->AddOption("--records", arguments.records, "Number of records (default: 100000)")
          ->Check(Range(uint64_t{1}, kBenchRecordsMost));
  command
      ->AddOption("--bytes", arguments.bytes,
                  "Total size of the values in bytes, instead of --records")
      ->Transform(SizeToBytes())
      ->Check(Range(uint64_t{1}, uint64_t{1} << 42))
      ->Excludes(records);
}

}  // namespace

void AddBenchCommands(Command& app, const Globals& globals, Run& run) {
  Command* bench =
      app.AddGroup("bench", "Measure throughput and latency, and check that all records arrive");

  auto produced = std::make_shared<BenchArguments>();
  Command* produce =
      AddBenchVerb(bench, "produce",
                   "Send generated records as fast as possible, read them back, and check their "
                   "number, offsets and contents. The latency is the time from sending a record to "
                   "its acknowledgement, measured for every 16th record",
                   *produced);
  AddCountOptions(produce, *produced);
  produce
      ->AddOption(
          "--acks", produced->acks,
          "Who must have stored a record: all (in-sync replicas), 1 (the leader) or 0 (nobody)")
      ->Check(OneOf({"all", "1", "0"}))
      ->ShowDefault();
  produce->AddOption("--compression", produced->compression, "Compression of the batches")
      ->Check(OneOf({"none", "gzip", "snappy", "lz4", "zstd"}))
      ->ShowDefault();
  produce->AddOption("--batch-bytes", produced->batch_bytes, "Maximum size of a batch, in bytes")
      ->Transform(SizeToBytes())
      ->Check(Range(size_t{1}, size_t{1} << 30))
      ->ShowDefault();
  produce
      ->AddOption("--request-bytes", produced->request_bytes,
                  "Size in bytes at which a request takes no more batches")
      ->Transform(SizeToBytes())
      ->Check(Range(size_t{1}, size_t{1} << 30))
      ->ShowDefault();
  produce
      ->AddOption("--buffer-bytes", produced->buffer_bytes,
                  "Maximum size in bytes of all records that are not acknowledged yet")
      ->Transform(SizeToBytes())
      ->Check(Range(size_t{1} << 20, size_t{4} << 30))
      ->ShowDefault();
  produce
      ->AddOption("--keys", produced->keys,
                  "Number of different keys, which spread the records over partitions (default: "
                  "records without a key)")
      ->Check(Range(uint64_t{1}, uint64_t{1'000'000'000}));
  produce->AddFlag("--no-verify", produced->no_verify, "Do not read the records back");
  produce->OnParsed([&globals, &run, produced] {
    run = [&globals, produced] { return BenchProduce(globals, *produced); };
  });

  auto consumed = std::make_shared<BenchArguments>();
  Command* consume =
      AddBenchVerb(bench, "consume",
                   "Read and check the records that one 'bench produce' with the same number, size "
                   "and seed wrote to an empty topic. The latency is the duration of each poll",
                   *consumed);
  AddCountOptions(consume, *consumed);
  consume->AddFlag("--no-verify", consumed->no_verify,
                   "Check only that each record arrives once, not its content");
  consume->OnParsed([&globals, &run, consumed] {
    run = [&globals, consumed] { return BenchConsume(globals, *consumed); };
  });

  AddBenchLatencyCommand(bench, globals, run);
  AddBenchFailoverCommand(bench, globals, run);
  AddBenchGroupsCommand(bench, globals, run);
}

}  // namespace conclave::tools
