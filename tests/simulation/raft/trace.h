#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_TRACE_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_TRACE_H_

#include <cstdint>
#include <ostream>
#include <string>

#include "common/base/types/time.h"
#include "conclave/internal/raft.pb.h"

namespace conclave::raft::sim {

// Records all events of a run as a hash, and optionally as text.
class Trace {
 public:
  // `text` may be null. Otherwise it must outlive this object.
  explicit Trace(std::ostream* text) : text_(text) {}

  bool wants_text() const { return text_ != nullptr; }
  void Line(MonotonicTime now, const std::string& line);
  void Mix(uint64_t value) {
    hash_ = (hash_ ^ value) * 0x9E3779B97F4A7C15ULL;
    hash_ ^= hash_ >> 29;
  }
  uint64_t hash() const { return hash_; }

 private:
  std::ostream* text_;
  uint64_t hash_ = 0;
};

// Describes the message on one line.
std::string Describe(const v1::RaftMessage& message);

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_TRACE_H_
