#include <glog/logging.h>
#include <sys/resource.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <functional>

#include "tests/simulation/large/large_cluster.h"

namespace conclave::large_sim {
namespace {

// Runs one step, and prints what it has cost all nodes together.
void Measure(LargeCluster& cluster, const char* name, const std::function<void()>& step) {
  if (!cluster.violation().empty()) return;
  const MonotonicTime began = cluster.scheduler().now();
  const uint64_t events = cluster.scheduler().events();
  const std::clock_t cpu = std::clock();
  step();
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  std::printf("%-18s %12.1f %10lu %8.2f %9ld\n", name,
              (cluster.scheduler().now() - began).seconds(), cluster.scheduler().events() - events,
              static_cast<double>(std::clock() - cpu) / CLOCKS_PER_SEC, usage.ru_maxrss / 1024);
  std::fflush(stdout);
}

int Run(const LargeCluster::Size& size, int restarts) {
  LargeCluster cluster(size);
  std::printf("%-18s %12s %10s %8s %9s\n", "step", "simulated s", "events", "CPU s", "peak MiB");
  Measure(cluster, "create the topics", [&] { cluster.CreateTopics(); });
  Measure(cluster, "write", [&] { cluster.Write(); });
  Measure(cluster, "stay idle", [&] { cluster.StayIdle(Duration::Seconds(20)); });
  Measure(cluster, "lose a rack, write", [&] { cluster.LoseRack(); });
  Measure(cluster, "restore the rack", [&] { cluster.RestoreRack(); });
  Measure(cluster, "rolling restart", [&] {
    cluster.RestartBrokers(restarts, [restarts](int done) {
      if (done % 10 == 0) std::fprintf(stderr, "%d of %d brokers have restarted\n", done, restarts);
    });
  });
  Measure(cluster, "write", [&] { cluster.Write(); });
  std::puts(cluster.violation().empty() ? "All replicas have all records."
                                        : cluster.violation().c_str());
  return cluster.violation().empty() ? 0 : 1;
}

int Main(int argc, char** argv) {
  constexpr int kMaxBrokers = 1'000;
  LargeCluster::Size size;
  int restarts = kMaxBrokers;
  CLI::App app("Simulates a large cluster through the loss of a rack and a rolling restart.");
  app.add_option("--brokers", size.brokers, "Number of brokers")
      ->check(CLI::Range(3, kMaxBrokers))
      ->capture_default_str();
  app.add_option("--topics", size.topics, "Number of topics")
      ->check(CLI::Range(1, 200'000))
      ->capture_default_str();
  app.add_option("--partitions", size.partitions_per_topic, "Partitions of each topic")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  app.add_option("--restarts", restarts, "Restart only this many brokers (default: all)")
      ->check(CLI::Range(0, kMaxBrokers));
  CLI11_PARSE(app, argc, argv);
  FLAGS_logtostderr = true;
  FLAGS_minloglevel = google::GLOG_FATAL;
  google::InitGoogleLogging(argv[0]);
  return Run(size, std::min(restarts, size.brokers));
}

}  // namespace
}  // namespace conclave::large_sim

int main(int argc, char** argv) { return conclave::large_sim::Main(argc, argv); }
