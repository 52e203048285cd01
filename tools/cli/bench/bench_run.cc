#include "tools/cli/bench/bench_run.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <optional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/session/progress.h"

namespace conclave::tools {
namespace {

// Reads partitions and compares the records with the expected ones.
class Reader {
 public:
  // `places`: the places where the records must be; null if every place is right.
  Reader(DataSession& session, const BenchArguments& arguments, const std::vector<Place>* places)
      : session_(session),
        arguments_(arguments),
        places_(places),
        expected_(arguments.count()),
        records_(arguments.seed, arguments.record_size),
        seen_(expected_) {}

  absl::StatusOr<Measured> Read(const PartitionOffsets* from, PartitionOffsets ends) {
    std::vector<client::Consumer::Assignment> assignment;
    for (const auto& [partition, end] : ends) {
      assignment.push_back({{arguments_.topic, partition},
                            from == nullptr ? client::StartAt::Earliest()
                                            : client::StartAt::At(from->at(partition))});
    }
    const Progress progress(-1,
                            [&] { return absl::StrCat(read_.load(), " of ", expected_, " read"); });
    const MonotonicTime begun = session_.clock().Now();
    MonotonicTime progressed = begun;
    bool idle = false;
    session_.Run([&] { session_.consumer().Assign(assignment); });
    // Reads up to the end, because a record that was stored twice may come after the last expected
    // one.
    for (;;) {
      const bool complete = measured_.records >= expected_;
      if (complete && measured_.took == Duration()) {
        measured_.took = session_.clock().Now() - begun;
      }
      if ((places_ != nullptr || complete || idle) && AtEnd(ends)) break;
      const MonotonicTime asked = session_.clock().Now();
      ASSIGN_OR_RETURN(const auto polled,
                       session_.Poll(kBenchPollRecords, Duration::Milliseconds(200)));
      const MonotonicTime now = session_.clock().Now();
      idle = polled.empty();
      if (idle) {
        if (now - progressed < session_.timeout()) continue;
        return MakeError(v1::REQUEST_TIMED_OUT, "reading topic ", arguments_.topic,
                         ": no records arrived for ", session_.timeout().seconds(), " s, after ",
                         measured_.records, " records; 'conclave topic describe ", arguments_.topic,
                         "' shows the state of its partitions");
      }
      progressed = now;
      measured_.latency.Add(static_cast<uint64_t>((now - asked).nanoseconds()));
      for (const client::PartitionRecords& part : polled) {
        std::optional<uint64_t>& last = last_[part.partition.partition];
        for (const RecordView& record : part.records) {
          RETURN_IF_ERROR(Take(part.partition, record, last));
        }
        read_ = measured_.records;
      }
    }
    if (measured_.took == Duration()) measured_.took = session_.clock().Now() - begun;
    return std::move(measured_);
  }

 private:
  bool AtEnd(const PartitionOffsets& ends) {
    return session_.Run([&] {
      return std::all_of(ends.begin(), ends.end(), [&](const auto& end) {
        const auto position = session_.consumer().Position({arguments_.topic, end.first});
        return position && *position >= end.second;
      });
    });
  }

  // Checks one record and counts it. `last` is the number of the previous record in the partition.
  absl::Status Take(const client::TopicPartition& partition, const RecordView& record,
                    std::optional<uint64_t>& last) {
    const std::string_view value = record.value.value_or(std::string_view());
    const auto where = [&] {
      return absl::StrCat(ToString(partition), " at offset ", record.offset.value());
    };
    const auto number = arguments_.no_verify && places_ == nullptr ? records_.NumberOf(value)
                                                                   : records_.Check(value);
    if (places_ == nullptr && !number) {
      return WrongData(
          absl::StrCat("the record in ", where(),
                       " was not generated with this --seed and --record-size, or it is damaged"));
    }
    if (places_ == nullptr && *number >= expected_) {
      return WrongData(absl::StrCat("record ", *number, " is in ", where(), ", but only ",
                                    expected_,
                                    " records were expected; use the --records or --bytes of the "
                                    "'bench produce' that wrote them"));
    }
    if (!number || *number >= expected_) return absl::OkStatus();
    if (arguments_.keys > 0 && record.key != arguments_.KeyOf(*number)) {
      return WrongData(absl::StrCat("record ", *number, " in ", where(), " does not have the key ",
                                    arguments_.KeyOf(*number)));
    }
    const Place* const place = places_ != nullptr ? &(*places_)[*number] : nullptr;
    const bool acknowledged = place == nullptr || place->partition >= 0;
    if (place != nullptr && acknowledged) {
      const bool here = place->partition == partition.partition.value() &&
                        (place->offset < 0 || place->offset == record.offset.value());
      if (!here) {
        return WrongData(absl::StrCat("record ", *number, " is in ", where(),
                                      ", but it was acknowledged in partition ", place->partition,
                                      " at offset ", place->offset,
                                      ". If another 'bench produce' wrote to this topic at the "
                                      "same time, use a different --seed for each"));
      }
    }
    if (seen_[*number]) {
      return WrongData(absl::StrCat(
          "record ", *number, " is stored twice, the second time in ", where(),
          places_ != nullptr ? ""
                             : ". If 'bench produce' ran more than once on this topic, use a new "
                               "topic: it must contain the records of one run only"));
    }
    seen_[*number] = true;
    if (last && *last > *number) {
      return WrongData(absl::StrCat("record ", *number, " is in ", where(), ", after record ",
                                    *last, ", although it was sent before that record"));
    }
    last = *number;
    if (!acknowledged) {
      ++measured_.unacknowledged;
      return absl::OkStatus();
    }
    ++measured_.records;
    measured_.bytes += value.size();
    if (!arguments_.no_verify || places_ != nullptr) measured_.hash.Add(value);
    return absl::OkStatus();
  }

  DataSession& session_;
  const BenchArguments& arguments_;
  const std::vector<Place>* const places_;
  const uint64_t expected_;
  const BenchRecords records_;
  std::vector<bool> seen_;
  std::map<PartitionIndex, std::optional<uint64_t>> last_;
  Measured measured_;
  // The number of records that were read. Atomic, because another thread prints it in the progress
  // line.
  std::atomic<uint64_t> read_{0};
};

}  // namespace

std::string BenchArguments::KeyOf(uint64_t number) const {
  return absl::StrCat("key-", number % keys);
}

absl::Status CheckCount(uint64_t records) {
  if (records <= kBenchRecordsMost) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, records, " records are too many: the maximum is ",
                   kBenchRecordsMost, "; send fewer or larger records");
}

uint64_t BenchArguments::count() const {
  if (records > 0) return records;
  return bytes > 0 ? (bytes + record_size - 1) / record_size : 100'000;
}

Command* AddBenchVerb(Command* bench, const char* verb, const char* help,
                      BenchArguments& arguments) {
  Command* command = bench->AddCommand(verb, help);
  command->AddOption("--topic", arguments.topic, "Name of the topic")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command->AddOption("--record-size", arguments.record_size, "Size of each value, in bytes")
      ->Transform(SizeToBytes())
      ->Check(Range(kBenchRecordMin, size_t{16} << 20))
      ->ShowDefault();
  command->AddOption("--seed", arguments.seed, "Seed from which the records are generated")
      ->Check(WholeNumber(0))
      ->ShowDefault();
  return command;
}

void AddAcksOption(Command* command, BenchArguments& arguments) {
  command
      ->AddOption("--acks", arguments.acks,
                  "Who must have stored a record: all (in-sync replicas) or 1 (the leader)")
      ->Check(OneOf({"all", "1"}))
      ->ShowDefault();
}

void AddPartitionOption(Command* command, std::optional<int32_t>& partition) {
  command
      ->AddOption("--partition", partition,
                  "Use only this partition (default: all partitions in turn)")
      ->Check(Range(0, 1'000'000));
}

absl::StatusOr<PartitionOffsets> EndsOf(DataSession& session, const std::string& topic) {
  ASSIGN_OR_RETURN(const auto partitions, session.Partitions(topic));
  ASSIGN_OR_RETURN(const auto ends, session.ListOffsets(topic, partitions, v1::OFFSET_SPEC_LATEST));
  PartitionOffsets of;
  for (size_t i = 0; i < partitions.size(); ++i) of[partitions[i]] = ends[i].high_watermark;
  return of;
}

absl::Status AwaitStored(DataSession& session, const std::string& topic,
                         const PartitionOffsets& from, uint64_t records) {
  const MonotonicTime until = session.clock().Now() + session.timeout();
  while (session.clock().Now() < until) {
    ASSIGN_OR_RETURN(const auto ends, EndsOf(session, topic));
    uint64_t stored = 0;
    for (const auto& [partition, end] : ends) {
      stored += static_cast<uint64_t>(end.value() - from.at(partition).value());
    }
    if (stored >= records) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return absl::OkStatus();
}

absl::StatusOr<Measured> ReadAll(DataSession& session, const BenchArguments& arguments) {
  ASSIGN_OR_RETURN(auto ends, EndsOf(session, arguments.topic));
  return Reader(session, arguments, nullptr).Read(nullptr, std::move(ends));
}

absl::StatusOr<Measured> ReadBack(DataSession& session, const BenchArguments& arguments,
                                  const PartitionOffsets& from, const std::vector<Place>& places) {
  ASSIGN_OR_RETURN(auto ends, EndsOf(session, arguments.topic));
  // With acks=1 some acknowledged records may still be above the high watermark.
  for (const Place& place : places) {
    if (place.partition < 0) continue;
    Offset& end = ends[PartitionIndex(place.partition)];
    end = std::max(end, Offset(place.offset + 1));
  }
  return Reader(session, arguments, &places).Read(&from, std::move(ends));
}

absl::Status Verify(DataSession& session, const BenchArguments& arguments,
                    const PartitionOffsets& from, const std::vector<Place>& places,
                    const Measured& acknowledged) {
  ASSIGN_OR_RETURN(const auto read, ReadBack(session, arguments, from, places));
  if (read.records == acknowledged.records && read.hash == acknowledged.hash) {
    return absl::OkStatus();
  }
  const char* const passed = arguments.acks == "0"
                                 ? " records were sent without an acknowledgement "
                                   "(acks=0; content hash "
                                 : " records were acknowledged (content hash ";
  return WrongData(
      absl::StrCat(acknowledged.records, passed, acknowledged.hash.text(), ") and ", read.records,
                   " of them were read back (", read.hash.text(), ")",
                   arguments.acks == "0" && read.records < acknowledged.records
                       ? "; with acks=0 brokers do not report refused batches. A batch is refused "
                         "if it exceeds the topic's max.message.bytes (use a smaller "
                         "--batch-bytes), or if it was sent to a broker that was not the leader"
                       : ""));
}

absl::Status WrongData(const std::string& what) { return MakeError(v1::CORRUPT_MESSAGE, what); }

Json LatencyJson(const Histogram& latency) {
  const auto us = [](uint64_t ns) { return static_cast<double>(ns) / 1e3; };
  return {{"p50", us(latency.Percentile(50))},
          {"p90", us(latency.Percentile(90))},
          {"p99", us(latency.Percentile(99))},
          {"p99.9", us(latency.Percentile(99.9))},
          {"max", us(latency.max())}};
}

std::string MillisecondsText(uint64_t nanoseconds) {
  return Decimals(static_cast<double>(nanoseconds) / 1e6, 2);
}

}  // namespace conclave::tools
