#ifndef CONCLAVE_COMMON_TESTING_SIM_SIM_WIRE_H_
#define CONCLAVE_COMMON_TESTING_SIM_SIM_WIRE_H_

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "common/base/random/random.h"
#include "common/network/transport/wire.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {

// The simulated network, used by MemoryNetwork. Each message gets a random delay, but the messages
// of one stream arrive in order. A link is one direction between two nodes. While a link is cut,
// its messages wait, like TCP segments that are not acknowledged. They arrive after the link has
// healed, unless the streams have been broken before.
//
// Use it only on the thread of the scheduler. The scheduler and the receiving executors must
// outlive it.
class SimWire : public Wire {
 public:
  struct Options {
    Duration delay_min = Duration::Microseconds(100);
    Duration delay_max = Duration::Milliseconds(2);
    // The probability that a message has a delay of up to `slow_delay_max` instead.
    double slow = 0;
    Duration slow_delay_max = Duration::Milliseconds(100);
    // The probability that all streams between the two nodes break after a message.
    double break_streams = 0;
    // How long a link must be cut before both ends consider their streams broken.
    Duration break_after = Duration::Seconds(10);
  };

  // Breaks all streams between two nodes. The owner of this object connects it to
  // MemoryNetwork::BreakStreams().
  using BreakStreams = std::function<void(const std::string& a, const std::string& b)>;

  SimWire(SimScheduler& scheduler, const Random& random, Options options);

  void SetBreakStreams(BreakStreams break_streams) { break_streams_ = std::move(break_streams); }
  void SetOptions(const Options& options) { options_ = options; }

  // Stops the delivery of messages from `from` to `to`, including those that are already on their
  // way.
  void Cut(const std::string& from, const std::string& to);
  void Heal(const std::string& from, const std::string& to);
  void CutBothWays(const std::string& a, const std::string& b);
  void HealAll();
  bool IsCut(const std::string& from, const std::string& to) const;
  // Returns the number of messages that `from` has sent to `to`, on all streams.
  uint64_t sent(const std::string& from, const std::string& to) const;

  void Carry(const std::string& from, const std::string& to, uint64_t stream, size_t bytes,
             Executor& receiver, Executor::Task deliver) override;
  // Returns true if neither direction is cut.
  bool CanConnect(const std::string& from, const std::string& to) override;

 private:
  using Link = std::pair<std::string, std::string>;

  struct Message {
    MonotonicTime due;
    Executor* receiver;
    Executor::Task deliver;
  };
  // The messages on their way in one direction of one stream.
  struct Direction {
    Link link;
    std::deque<Message> messages;
  };

  Duration DrawDelay();
  void ScheduleFront(uint64_t stream);
  void DeliverFront(uint64_t stream);

  SimScheduler& scheduler_;
  Random random_;
  Options options_;
  BreakStreams break_streams_;
  std::map<uint64_t, Direction> directions_;
  std::map<Link, uint64_t> sent_;
  // The links that are cut, each with the number of the cut. A timer breaks the streams of a link
  // that stays cut. It does nothing if the number has changed.
  std::map<Link, uint64_t> cut_;
  uint64_t last_cut_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_SIM_SIM_WIRE_H_
