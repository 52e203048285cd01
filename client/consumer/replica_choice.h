#ifndef CONCLAVE_CLIENT_CONSUMER_REPLICA_CHOICE_H_
#define CONCLAVE_CLIENT_CONSUMER_REPLICA_CHOICE_H_

#include <cstddef>
#include <string>

#include "client/base/topic_partition.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"

namespace conclave::client {

// Decides whether a consumer reads one partition from the leader or from a follower in its own rack
// (KIP-392). After a follower has failed, it chooses the leader for a pause of 2 seconds. The pause
// doubles up to 30 seconds while the failures continue. Not thread-safe.
class ReplicaChoice {
 public:
  // Returns the address of an in-sync follower in `rack`, or nullptr if the consumer must read from
  // the leader. The address is valid until the metadata changes.
  const std::string* ChooseFollower(const MetadataCache& metadata, const TopicPartition& name,
                                    const std::string& rack, MonotonicTime now) const;

  // Returns true if the consumer reads from a leader in another rack while it waits for a replica
  // in `rack` to join the ISR. Only a metadata refresh can show that change.
  static bool AwaitsFollower(const MetadataCache& metadata, const TopicPartition& name,
                             const std::string& rack);

  // Starts a pause during which the consumer reads from the leader. If the rack has several
  // followers, the next attempt uses another follower.
  void OnFollowerFailed(MonotonicTime now);
  // The time from which the consumer may try a follower again after a failure.
  MonotonicTime retry_at() const { return retry_at_; }

 private:
  static constexpr Duration kLongestPause = Duration::Seconds(30);

  size_t failures_ = 0;
  Backoff backoff_{Duration::Seconds(2), kLongestPause};
  MonotonicTime retry_at_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_REPLICA_CHOICE_H_
