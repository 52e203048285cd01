#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_

#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "conclave/v1/controller.pb.h"

namespace conclave::controller {

// Returns how long no node must have heard from a broker before the controller fences it. Returns
// zero below kContactLeaseLevel, because older brokers keep their leases for a session timeout.
Duration SilenceLimit(Duration session_timeout, FeatureLevel level);

// Finds a broker that no node hears from any more, long before its session times out
// (docs/decisions/0076-dead-machines.md). The active controller suspects an unfenced broker after
// half of the silence limit without a heartbeat. It asks all other unfenced brokers, the witnesses.
// The broker is dead when the limit has passed and every witness has confirmed the silence.
//
// This state is not written to the log. Not thread-safe.
class SilentBrokers {
 public:
  // Forgets all brokers. Call it when the controller becomes active in `term`.
  void Reset(Term term);
  // Sets the silence limit. With zero, the controller suspects no broker.
  void SetLimit(Duration limit) { limit_ = limit; }

  // Reports a broker that is unfenced. Does nothing if the broker is known as unfenced.
  void Add(BrokerId broker, MonotonicTime now);
  // Reports that the batch at `index` fences or removes a broker. Does nothing if the broker is not
  // known as unfenced.
  void Remove(BrokerId broker, LogIndex index);
  // Reports that an earlier controller may have fenced a broker as late as at `index`.
  void AssumeRemovalAt(LogIndex index) { last_removal_ = index; }

  void OnHeartbeat(const v1::BrokerHeartbeat& heartbeat, MonotonicTime now);
  // Adds the limit, the contact lease and the suspicions to the reply for `broker`. The reply must
  // have its commit index. `quorum_silence` is the time since a majority of the voters answered.
  void FillReply(BrokerId broker, Duration quorum_silence, MonotonicTime now,
                 v1::BrokerHeartbeatReply& reply) const;

  // Returns a dead broker, which the caller must fence at once.
  std::optional<BrokerId> TakeDead(MonotonicTime now);
  // Returns when to call TakeDead(); Never() while confirmations are missing.
  MonotonicTime NextDeadline() const;

  Duration limit() const { return limit_; }

 private:
  struct Member {
    MonotonicTime heard_at;
    // Every contact lease that a controller has granted to the broker ends by this time.
    MonotonicTime lease_ends_at;
    // The metadata index in the broker's last heartbeat.
    LogIndex applied;
    // The witnesses that confirm the silence, each with the time at which it was asked.
    std::map<BrokerId, MonotonicTime> confirmations;
  };

  bool MayBeDead(const Member& member) const;
  bool IsConfirmed(const Member& member) const;

  Term term_;
  Duration limit_;
  // The unfenced brokers.
  std::map<BrokerId, Member> members_;
  // The index of the last batch that has removed a member.
  LogIndex last_removal_;
  // The index of the batch that has last removed each broker.
  std::map<BrokerId, LogIndex> removed_at_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_
