#ifndef CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_

#include <bitset>
#include <map>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/demotion_config.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/controller.pb.h"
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
    // Only one broker at a time is demoted, so this may be false for a slow directory.
    bool is_demoted = false;
    // The verdict ends when the directory has not been slow for this long.
    Duration recovery_time;
  };
  Verdict VerdictOn(DirectoryId directory) const;

 private:
  // One bit for each of the last comparisons of one kind of delay. It is set if the directory was
  // slow.
  using History = std::bitset<7>;
  struct Directory {
    BrokerId broker;
    PeerDelays::Load load;
    History syncs, responses, acknowledgements;
    // The latest comparison of each leader that has not been counted yet; see Compare().
    std::map<BrokerId, std::string> votes;
    std::string evidence;
    bool is_demoted = false;
    MonotonicTime slow_at;
    std::optional<MonotonicTime> recovered_at;
    int relapses = 0;
  };

  // Returns a text with the figures if the sample is clearly slower than its peers. Returns "" if
  // it is not, and nullopt if it has no peers.
  std::optional<std::string> Compare(const PeerDelays& peers, const PeerDelays::Sample& sample,
                                     const std::string& what) const;
  static void Count(const std::optional<std::string>& comparison, History& history,
                    Directory& directory, MonotonicTime now);
  void CollectVotes(BrokerId leader, const v1::DelayReport& report, MonotonicTime now);
  static std::optional<std::string> TakeVotes(Directory& directory);
  void Measure(DirectoryId id, const v1::DelayReport& report, Directory& directory,
               MonotonicTime now);
  void Decide(const MetadataImage& image, Directory& directory, MonotonicTime now) const;
  Duration RecoveryTimeOf(const Directory& directory) const {
    return config_.recovery_time * (1 << directory.relapses);
  }

  DemotionConfig config_;
  std::map<DirectoryId, Directory> directories_;
  PeerDelays syncs_;
  PeerDelays responses_;
  // Followers are compared only with those of the same leader, which may be slow itself.
  std::map<BrokerId, PeerDelays> followers_of_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_SLOW_BROKER_DETECTOR_H_
