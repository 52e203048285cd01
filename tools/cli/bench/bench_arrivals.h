#ifndef CONCLAVE_TOOLS_CLI_BENCH_BENCH_ARRIVALS_H_
#define CONCLAVE_TOOLS_CLI_BENCH_BENCH_ARRIVALS_H_

#include <atomic>
#include <cstdint>
#include <future>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "tools/cli/bench/bench_records.h"
#include "tools/cli/bench/bench_run.h"
#include "tools/cli/session/data_session.h"
#include "tools/measure/histogram.h"

namespace conclave::tools {

// The time at which each record of a benchmark was due to be sent. One thread writes the times;
// other threads read those of records that have arrived.
class DueTimes {
 public:
  explicit DueTimes(uint64_t count) : ns_(count) {}

  uint64_t count() const { return ns_.size(); }
  void Set(uint64_t number, MonotonicTime due) {
    ns_[number].store(due.nanoseconds(), std::memory_order_release);
  }
  MonotonicTime At(uint64_t number) const {
    return MonotonicTime::FromNanoseconds(ns_[number].load(std::memory_order_acquire));
  }

 private:
  std::vector<std::atomic<int64_t>> ns_;
};

// Consumes the records of a benchmark while they are sent, and measures the time from when each
// record was due until it arrived. Uses its own session, because a real consumer would be another
// program than the producer.
class Arrivals {
 public:
  // Opens its own session, with the same cluster, credentials and timeout as `beside`. The first
  // `warm_up` records are not measured.
  Arrivals(const DataSession& beside, BenchRecords records, const DueTimes& due, uint64_t warm_up);

  void Start(const std::string& topic, const PartitionOffsets& from);
  // Must be called after all records were sent. Waits until all of them have arrived. Returns an
  // error if no record arrives for the session's timeout, if a record arrives twice, or if reading
  // fails.
  absl::Status WaitForAll();
  // The measured times in nanoseconds; valid after WaitForAll().
  const Histogram& latency() const { return latency_; }

 private:
  // These methods run on the session's executor. Only that executor may access the members that
  // they change.
  void Poll();
  void Take(client::Consumer::PollResult result);
  void End(absl::Status status);

  const BenchRecords records_;
  const DueTimes& due_;
  const uint64_t warm_up_;
  std::vector<bool> seen_;
  uint64_t arrived_ = 0;
  bool all_sent_ = false;
  MonotonicTime progressed_;
  bool ended_ = false;
  std::promise<absl::Status> end_;
  Histogram latency_;
  // The consumer's session. It must be destroyed first, because its callbacks use the other
  // members.
  DataSession session_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BENCH_BENCH_ARRIVALS_H_
