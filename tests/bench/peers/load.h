#ifndef CONCLAVE_TESTS_BENCH_PEERS_LOAD_H_
#define CONCLAVE_TESTS_BENCH_PEERS_LOAD_H_

#include <CLI/CLI.hpp>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <nlohmann/json.hpp>
#include <vector>

#include "common/base/clock/system_clock.h"
#include "common/base/types/time.h"
#include "tools/measure/histogram.h"

namespace conclave::bench {

struct LoadOptions {
  size_t size = 1024;
  uint64_t messages = 100'000;
  uint64_t warm_up = 0;
  // The number of messages in flight. Ignored if `rate` is set.
  uint64_t window = 4000;
  double rate = 0;
};

// Adds a command line option for each field.
void AddLoadOptions(CLI::App& app, LoadOptions& options);

// Sends numbered messages and measures their latencies. It either keeps a number of messages in
// flight, or sends at a fixed rate. At a fixed rate, latencies count from the moment when a message
// was due.
class Load {
 public:
  explicit Load(const LoadOptions& options);

  uint64_t total() const { return options_.messages + options_.warm_up; }

  // Calls `send(first, count)` on this thread until all messages are sent. Returns when all are
  // acknowledged.
  void Run(const std::function<void(uint64_t, uint64_t)>& send);

  // Call this on the thread that reads acknowledgements.
  void Acknowledged(uint64_t number);
  // Call this on the thread that consumes.
  void Consumed(uint64_t number);

  // Returns the result for the output. Call it after Run(), and after all messages are consumed.
  nlohmann::ordered_json Outcome() const;

 private:
  MonotonicTime DueAt(uint64_t number) const;
  void SetDue(uint64_t number, MonotonicTime due);

  const LoadOptions options_;
  const SystemClock clock_;
  std::vector<std::atomic<int64_t>> due_ns_;
  std::mutex mutex_;
  std::condition_variable changed_;
  uint64_t sent_ = 0;
  uint64_t acknowledged_ = 0;
  tools::Histogram ack_;
  tools::Histogram consumed_;
  MonotonicTime measured_from_;
  MonotonicTime ended_;
};

}  // namespace conclave::bench

#endif  // CONCLAVE_TESTS_BENCH_PEERS_LOAD_H_
