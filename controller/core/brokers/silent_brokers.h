#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_

#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {

// Returns the time after which the controller fences a broker that no node hears from. Returns zero
// below kContactLeaseLevel, because older brokers keep their leases for a session timeout.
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
  // Sets how long a broker may be unreachable for all nodes before it is fenced. Zero disables this
  // detection.
  void SetLimit(Duration limit) { limit_ = limit; }

  // Starts to monitor an unfenced broker. Does nothing if the broker is already monitored.
  void Add(BrokerId broker, MonotonicTime now);
  // Stops monitoring a broker, which the metadata batch at `index` fences or unregisters. Does
  // nothing if the broker is not monitored.
  void Remove(BrokerId broker, LogIndex index);
  // Reports that an earlier controller may have fenced a broker in any batch up to `index`.
  void AssumeRemovalAt(LogIndex index) { last_removal_ = index; }

  void OnHeartbeat(const v1::BrokerHeartbeat& heartbeat, MonotonicTime now);
  // Fills the failure detection fields of a heartbeat reply: the silence timeout, the lease of
  // `broker`, and the brokers suspected to be dead. The reply must have its commit index.
  // `quorum_silence` is the time since a majority of the voters answered.
  void FillReply(BrokerId broker, Duration quorum_silence, MonotonicTime now,
                 v1::BrokerHeartbeatReply& reply) const;

  // Returns a dead broker, which the caller must fence at once.
  std::optional<BrokerId> TakeDead(MonotonicTime now);
  // Returns when to call TakeDead(). Returns Never() until all other brokers have confirmed that a
  // suspected broker is silent.
  MonotonicTime NextDeadline() const;

  Duration limit() const { return limit_; }

 private:
  struct Member {
    MonotonicTime heard_at;
    // The latest expiry of the broker's contact leases. Such a lease is a controller's promise not
    // to fence the broker for silence.
    MonotonicTime lease_ends_at;
    // The metadata index in the broker's last heartbeat.
    LogIndex applied;
    // The brokers that have confirmed that this broker is silent, each with the time of the
    // controller's question.
    std::map<BrokerId, MonotonicTime> confirmations;
  };

  bool MayBeDead(const Member& member) const;
  bool IsConfirmed(const Member& member) const;

  Term term_;
  Duration limit_;
  // The unfenced brokers.
  std::map<BrokerId, Member> members_;
  // The index of the last batch that has fenced or unregistered a broker.
  LogIndex last_removal_;
  // The index of the batch that has last fenced or unregistered each broker.
  std::map<BrokerId, LogIndex> removed_at_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_SILENT_BROKERS_H_
