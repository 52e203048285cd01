#ifndef CONCLAVE_BROKER_SERVER_UNREACHABLE_BROKERS_H_
#define CONCLAVE_BROKER_SERVER_UNREACHABLE_BROKERS_H_

#include <functional>
#include <map>
#include <set>
#include <utility>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Tracks the leaders that this broker cannot reach. If such a broker loses its leaderships, no
// replication stream to it remains. Only probes can then show that it is reachable again, so the
// probing continues. No probes are sent while all leaders are reachable.
//
// Not thread-safe. The object must outlive the callbacks of its probes.
class UnreachableBrokers {
 public:
  // A broker counts as unreachable after it has not answered for this time.
  static constexpr Duration kGrace = Duration::Seconds(5);

  // Sends a request to a broker. Must call the callback once, asynchronously, with true if the
  // broker answered.
  using Probe = std::function<void(BrokerId, std::function<void(bool)>)>;

  explicit UnreachableBrokers(Probe probe) : probe_(std::move(probe)) {}

  // Reports that the replication stream to `leader` has failed.
  void Suspect(BrokerId leader, MonotonicTime now) { suspected_since_.try_emplace(leader, now); }

  // Probes the brokers that were passed to Suspect(), forgets those that are not in `active`, and
  // returns the unreachable brokers. Call this about once a second.
  std::set<BrokerId> Check(const std::set<BrokerId>& active, MonotonicTime now);

 private:
  const Probe probe_;
  std::map<BrokerId, MonotonicTime> suspected_since_;
  std::set<BrokerId> running_probes_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_UNREACHABLE_BROKERS_H_
