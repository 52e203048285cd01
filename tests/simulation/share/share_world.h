#ifndef CONCLAVE_TESTS_SIMULATION_SHARE_SHARE_WORLD_H_
#define CONCLAVE_TESTS_SIMULATION_SHARE_SHARE_WORLD_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "broker/share/record_acquisition.h"
#include "broker/share/share_config.h"
#include "broker/share/share_partition.h"
#include "broker/share/types.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "tests/simulation/share/model_log.h"
#include "tests/simulation/share/queue_history.h"

namespace conclave::share {

// Simulates one share partition with its leaders, its coordinator and its members. Messages to and
// from the coordinator are lost, delayed and repeated. An old leader still handles acknowledgements
// and sends updates. It delivers nothing, because its driver cannot confirm the leadership.
class ShareWorld {
 public:
  explicit ShareWorld(uint64_t seed);

  // Runs with faults, and then without them. Returns a broken rule; empty if there is none.
  std::string Run();
  const Totals& totals() const { return progress_.totals; }

 private:
  struct Leader {
    ClaimId claim;
    QueueHistory& history;
    Duration clock_error;
    SharePartition partition;
    std::optional<ProgressUpdate> update = std::nullopt;
    bool is_closed = false;
  };
  struct Member {
    Leader* leader = nullptr;
    SessionId session;
    std::vector<Delivery> work;
    MemberInfo info;
    // The work of the previous session. A worker tries to get its locks back.
    std::vector<Delivery> lost;
    // A broken member releases all its records, and a frozen one does nothing.
    MonotonicTime broken_until;
    MonotonicTime frozen_until;
  };

  void Step();
  void InjectFaults();
  void Transmit(std::function<void()> arrive);
  Now NowWith(Duration clock_error) const;

  void Claim();
  void Serve(Leader& leader);
  void SendUpdate(Leader& leader);
  void WriteDeadLetters(Leader& leader);
  void Close(Leader& leader);
  void EndLeadership();

  void Work(Member& member);
  void Fetch(Member& member);
  void Acknowledge(Member& member);
  void Send(Member& member, const Acknowledgement& acknowledgement);
  void RestoreLocks(Member& member);
  void Disconnect(Member& member);

  Random random_;
  const ShareConfig config_;
  ModelLog log_;
  MonotonicTime now_;
  bool has_faults_ = true;
  MonotonicTime outage_end_;
  std::multimap<MonotonicTime, std::function<void()>> messages_;
  uint64_t last_id_ = 0;

  Progress progress_;
  std::deque<QueueHistory> histories_;
  bool has_invalid_update_ = false;
  std::deque<Leader> leaders_;
  // The present leader; nullptr while it waits for the answer to its claim.
  Leader* current_ = nullptr;
  LeaderEpoch leader_epoch_;
  // Counts the starts of leaders, also within one leader epoch.
  int incarnation_ = 0;
  std::vector<Member> members_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_TESTS_SIMULATION_SHARE_SHARE_WORLD_H_
