// ceilings: measures the limits of the machine, its disk and gRPC. Server and client are separate
// processes, as they are for Conclave. Prints one JSON object.
#include <glog/logging.h>
#include <malloc.h>

#include <CLI/CLI.hpp>
#include <functional>
#include <iostream>
#include <nlohmann/json.hpp>
#include <numeric>

#include "tests/bench/ceilings/client.h"
#include "tests/bench/ceilings/disk.h"
#include "tests/bench/ceilings/methods.h"
#include "tests/bench/ceilings/replicate.h"
#include "tests/bench/ceilings/server.h"

namespace {

using conclave::bench::Client;
using conclave::bench::Outcome;
using conclave::tools::Histogram;
using Json = nlohmann::ordered_json;

struct Arguments {
  std::string target;
  std::string dir;
  size_t size = 0;
  size_t in_flight = 1;
  double rate = 0;
  uint64_t messages = 0;
  uint64_t warm_up = 0;
  size_t writers = 3;
  uint64_t sync_every = 0;
  uint64_t bytes = 0;
};

Json Microseconds(const Histogram& latency) {
  const auto us = [&](double percent) {
    return static_cast<double>(latency.Percentile(percent)) / 1e3;
  };
  return {{"p50", us(50)},
          {"p99", us(99)},
          {"p99.9", us(99.9)},
          {"max", static_cast<double>(latency.max()) / 1e3}};
}

int Print(const Outcome& outcome) {
  Json json = {{"messages", outcome.messages},
               {"bytes", outcome.bytes},
               {"seconds", outcome.seconds},
               {"mb_per_second", static_cast<double>(outcome.bytes) / 1e6 / outcome.seconds}};
  if (outcome.latency.count() > 0) json["latency_us"] = Microseconds(outcome.latency);
  std::cout << json << std::endl;
  return 0;
}

int Call(const Arguments& arguments, const char* method) {
  Client client(arguments.target);
  if (arguments.warm_up > 0) {
    client.Closed(method, arguments.size, arguments.in_flight, arguments.warm_up);
  }
  if (arguments.rate > 0) {
    return Print(client.Paced(method, arguments.size, arguments.rate, arguments.messages));
  }
  return Print(client.Closed(method, arguments.size, arguments.in_flight, arguments.messages));
}

int Disk(const Arguments& arguments) {
  const auto outcome = conclave::bench::WriteSynced(
      arguments.dir, arguments.writers, arguments.size, arguments.sync_every, arguments.bytes);
  const double sum = std::accumulate(outcome.rates.begin(), outcome.rates.end(), 0.0);
  const Json json = {{"writers", arguments.writers},
                     {"sum_mb_per_second", sum / 1e6},
                     {"share_mb_per_second", sum / 1e6 / static_cast<double>(arguments.writers)},
                     {"sync_us", Microseconds(outcome.latency)}};
  std::cout << json << std::endl;
  return 0;
}

int PrintReplication(const conclave::bench::ReplicationLoad& load) {
  const auto outcome = conclave::bench::Replicate(load);
  const Json json = {{"cpu_seconds", outcome.cpu_seconds},
                     {"latency_us", Microseconds(outcome.latency)}};
  std::cout << json << std::endl;
  return 0;
}

void AddReplicate(CLI::App& app, conclave::bench::ReplicationLoad& load) {
  CLI::App* command =
      app.add_subcommand("replicate", "Send records to a leader and its followers, which all sync");
  command->add_option("--dirs", load.dirs, "One directory for each replica")->required();
  command->add_option("--size", load.record_bytes, "Size of a record in bytes")
      ->required()
      ->check(CLI::Range(1, 1 << 20));
  command->add_option("--rate", load.per_second, "Records per second")->required();
  command->add_option("--messages", load.records, "Number of records")->required();
  command->add_option("--warm-up", load.warm_up_records, "Number of records before those");
  command->add_flag_callback(
      "--grpc", [&] { load.transport = conclave::bench::Transport::kGrpcStream; },
      "Use gRPC streams instead of plain sockets");
}

}  // namespace

int main(int argc, char** argv) {
  FLAGS_logtostderr = true;
  google::InitGoogleLogging(argv[0]);
  // By default, glibc returns each large buffer to the kernel, and the next one causes page faults
  // again. That would lower the ceiling.
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TRIM_THRESHOLD, 1 << 30);

  CLI::App app("Measures the limits of the machine, its disk and gRPC");
  app.require_subcommand(1);
  Arguments arguments;
  std::function<int()> run;
  const auto calls = [&](CLI::App* command) {
    command->add_option("--target", arguments.target, "Address of 'serve' (host:port)")->required();
    command->add_option("--size", arguments.size, "Size of a message in bytes")->required();
    command->add_option("--messages", arguments.messages, "Number of messages")->required();
  };
  const auto unary = [&](const char* name, const char* help, const char* method) {
    CLI::App* command = app.add_subcommand(name, help);
    calls(command);
    command->add_option("--in-flight", arguments.in_flight, "Number of calls in flight");
    command->add_option("--rate", arguments.rate, "Calls per second; replaces --in-flight");
    command->add_option("--warm-up", arguments.warm_up, "Number of calls before the measurement");
    command->callback([&, method] { run = [&, method] { return Call(arguments, method); }; });
  };
  CLI::App* serve =
      app.add_subcommand("serve", "Answer the other commands until standard input ends");
  serve->add_option("--dir", arguments.dir, "Directory for temporary files")->required();
  serve->callback([&] { run = [&] { return conclave::bench::Serve(arguments.dir); }; });
  unary("echo", "Make calls that return their request", conclave::bench::kEcho);
  unary("append", "Make calls that are checked and written to a file", conclave::bench::kAppend);
  CLI::App* pull = app.add_subcommand("pull", "Read a stream of slices of a mapped file");
  calls(pull);
  pull->callback([&] {
    run = [&] { return Print(Client(arguments.target).Pull(arguments.size, arguments.messages)); };
  });
  CLI::App* disk = app.add_subcommand("disk", "Write and sync several files at the same time");
  disk->add_option("--dir", arguments.dir, "Directory for the files")->required();
  disk->add_option("--writers", arguments.writers, "Number of files");
  disk->add_option("--size", arguments.size, "Size of a write in bytes")->required();
  disk->add_option("--sync-every", arguments.sync_every, "Bytes between two syncs")->required();
  disk->add_option("--bytes", arguments.bytes, "Size of each file in bytes")->required();
  disk->callback([&] { run = [&] { return Disk(arguments); }; });
  conclave::bench::ReplicationLoad replication;
  AddReplicate(app, replication);
  CLI11_PARSE(app, argc, argv);
  return app.got_subcommand("replicate") ? PrintReplication(replication) : run();
}
