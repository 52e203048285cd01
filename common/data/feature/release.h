#ifndef CONCLAVE_COMMON_DATA_FEATURE_RELEASE_H_
#define CONCLAVE_COMMON_DATA_FEATURE_RELEASE_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "conclave/v1/level.pb.h"

namespace conclave {

// Says which data the nodes of a cluster may write (docs/decisions/0053-feature-levels.md).
using FeatureLevel = int32_t;

// The level of version 0.1.0.
inline constexpr FeatureLevel kFirstLevel = 1;
// This level adds transactions.
inline constexpr FeatureLevel kTransactionLevel = 2;
// This level adds the balancer, decommissions, throttles for replica moves, and moves between
// directories.
inline constexpr FeatureLevel kBalanceLevel = 3;
// This level adds the settings of the cluster, of single brokers and of groups.
inline constexpr FeatureLevel kSettingsLevel = 4;
// From this level on, the cluster keeps a deleted topic for some time, so that it can be undeleted.
inline constexpr FeatureLevel kUndeleteLevel = 4;
// From this feature level on, a broker loses its leaderships before its session times out if no
// node hears from it (docs/decisions/0076-dead-machines.md).
inline constexpr FeatureLevel kContactLeaseLevel = 4;
// This feature level adds tiered storage: partitions can keep records in a bucket.
inline constexpr FeatureLevel kTierLevel = 4;
// This level adds links, which copy topics from another cluster.
inline constexpr FeatureLevel kLinkLevel = 4;
// This level adds roles, ACLs for roles and for the groups of tokens, and revoked certificates.
inline constexpr FeatureLevel kRoleLevel = 4;
// This level adds share groups.
inline constexpr FeatureLevel kShareLevel = 5;
// This level stores which user owns a group or a transactional id.
inline constexpr FeatureLevel kOwnerLevel = 6;
// From this level on, a running reassignment follows changes of Kafka's throttle settings.
inline constexpr FeatureLevel kLiveThrottleLevel = 6;
// This level stores the leader epoch in which a topic was undeleted.
inline constexpr FeatureLevel kUndeleteEpochLevel = 6;
// This level adds the setting group.consumer.heartbeat.interval.ms.
inline constexpr FeatureLevel kConsumerHeartbeatLevel = 6;
// Backups and links store consistent cuts, and what else a recovery from a disaster needs.
inline constexpr FeatureLevel kCutLevel = 6;
// The metadata may have the settings for the background check of segments.
inline constexpr FeatureLevel kScrubLevel = 6;
// Share groups store which member holds a record, and how the record has failed.
inline constexpr FeatureLevel kShareLockLevel = 6;
// This level adds flush.policy=quorum.
inline constexpr FeatureLevel kQuorumFlushLevel = 6;
// This level adds the demotion of slow brokers.
inline constexpr FeatureLevel kDemotionLevel = 6;
// Partition::not_compared may name brokers whose replicas a move has removed.
inline constexpr FeatureLevel kFormerReplicaLevel = 6;
// The controller remembers the epoch that each data directory has stored, to recognize old copies.
inline constexpr FeatureLevel kStoredEpochLevel = 6;
// The metadata has the expiry times in each broker's file, so that all brokers can use the longest.
inline constexpr FeatureLevel kExpiryTimesLevel = 6;
// A partition stores its first leader epoch, its last unclean election, and when a replica was last
// removed. The pointer to its tier has recent leader epochs.
inline constexpr FeatureLevel kPartitionHistoryLevel = 6;
// Only programs that are built for tests support this level. It includes all production levels.
inline constexpr FeatureLevel kTestLevel = 1000;

// The version of a program, and the feature levels that it supports.
struct Release {
  std::string version;
  FeatureLevel lowest_level = kFirstLevel;
  FeatureLevel highest_level = kFirstLevel;

  // Converts the Protobuf form. Levels that are not set become kFirstLevel.
  static Release FromProto(const v1::Release& proto);
  v1::Release ToProto() const;

  // Returns UNSUPPORTED_VERSION unless this release supports `level`. The error begins with
  // `subject`, such as "the cluster".
  absl::Status CheckSupports(FeatureLevel level, const std::string& subject) const;

  friend bool operator==(const Release&, const Release&) = default;
};

// Returns the release of this program.
Release ThisRelease();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_FEATURE_RELEASE_H_
