#ifndef CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_

#include <map>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/demotion_config.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"
#include "controller/core/base/delay_history.h"
#include "controller/core/base/peer_delays.h"

namespace conclave::controller {

// Compares the delays that brokers report, and decides which directories to demote
// (docs/decisions/0104-demotion.md). Only the active controller has this state. Not thread-safe.
class SlowBrokerDetector {
 public:
  void SetConfig(const DemotionConfig& config) { config_ = config; }
  // Forgets all measurements, and continues the demotions of the previous controller.
  void Begin(const MetadataImage& image, MonotonicTime now);
  // Ends the demotion of a broker that has restarted, and forgets what it has reported.
  void OnRegistered(BrokerId broker);

  // Judges the directories of a broker by its report, and by what leaders have reported since its
  // last one.
  void Observe(const MetadataImage& image, const Broker& broker, const v1::DelayReport& report,
               MonotonicTime now);

  struct Verdict {
    // The figures that show how slow the directory is, for operators. Empty if it is not slow.
    std::string evidence;
    // This is false for a slow directory if its load may explain the delays, or if other brokers
    // are slow, too.
    bool is_demoted = false;
    // The verdict ends when the directory has not been slow for this long.
    Duration recovery_time;
  };
  Verdict VerdictOn(DirectoryId directory) const;

 private:
  struct Comparison {
    // The figures, if half of the other brokers are much faster. Otherwise empty.
    std::string evidence = {};
    // True if most of the brokers with as much load are much faster, too.
    bool is_outlier = false;
    Duration delay = {};
  };
  // The results of the last comparisons of one kind of delay.
  struct History {
    DelayHistory slow, outlier;
  };
  struct Directory {
    BrokerId broker;
    PeerDelays::Load load;
    History syncs, responses, acknowledgements;
    // The latest comparison of each leader that has not been counted yet; see Compare().
    std::map<BrokerId, Comparison> votes;
    std::string evidence;
    bool is_demoted = false;
    MonotonicTime slow_at;
    std::optional<MonotonicTime> outlier_at;
    // The delay that `evidence` names.
    Duration delay;
    std::optional<MonotonicTime> recovered_at;
    int relapses = 0;
  };

  // Returns nullopt if the sample has no peers.
  std::optional<Comparison> Compare(const PeerDelays& peers, const PeerDelays::Sample& sample,
                                    const std::string& what) const;
  static void Count(const std::optional<Comparison>& comparison, History& history,
                    Directory& directory, MonotonicTime now);
  void CollectVotes(BrokerId leader, bool without_sync, const v1::DelayReport& report,
                    MonotonicTime now);
  static std::optional<Comparison> TakeVotes(Directory& directory);
  void Measure(DirectoryId id, const v1::DelayReport& report, Directory& directory,
               MonotonicTime now);
  void Decide(const MetadataImage& image, Directory& directory, MonotonicTime now);
  Duration RecoveryTimeOf(const Directory& directory) const {
    return config_.recovery_time * (1 << directory.relapses);
  }

  DemotionConfig config_;
  std::map<DirectoryId, Directory> directories_;
  PeerDelays syncs_;
  PeerDelays responses_;
  // Followers are compared only with those of the same leader, which may be slow itself.
  // The second key is true for acknowledgements that need no sync, which are compared separately.
  std::map<BrokerId, std::map<bool, PeerDelays>> followers_of_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_
