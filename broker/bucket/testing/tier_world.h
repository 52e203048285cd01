#ifndef CONCLAVE_BROKER_BUCKET_TESTING_TIER_WORLD_H_
#define CONCLAVE_BROKER_BUCKET_TESTING_TIER_WORLD_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/manifest.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/retention.h"
#include "broker/bucket/testing/source_log.h"
#include "broker/bucket/tier_writer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The tier of one partition in a simulated bucket, with the controller's rule for its pointer. Its
// chunks and pages are tiny, so that few records make a deep manifest.
struct TierWorld : bucket::BucketWorld {
  explicit TierWorld(uint64_t seed = 1);

  // Returns a writer with the present authority and pointer. It uses `commit` unless that is empty.
  TierWriter NewWriter(std::function<Future<absl::Status>(TierCommit)> commit = nullptr);
  TierWriter NewPreparedWriter();
  // Changes `pointer` if the controller's rule allows that.
  absl::Status Commit(const TierCommit& commit);
  // Lets a new leader upload `objects` objects, one each minute.
  void Fill(int objects);
  // Lets a new leader apply the retention.
  void Expire(const Retention& retention);

  Manifest manifest() { return Manifest(cache, partition, pointer); }
  // Reads the whole tier with an empty cache. Returns an error if it differs from `source`.
  absl::Status Compare(const v1::TierPointer& compared);
  // Returns the keys of the objects of one kind.
  std::vector<std::string> Keys(ObjectKind kind);

  const PartitionId partition = {TopicId::FromRandom(1, 2), PartitionIndex(3)};
  bucket::Owner owner = {bucket::OwnerNumber(1), ClusterId::FromRandom(3, 4),
                         QuorumId::FromRandom(5, 6)};
  TierAuthority authority = {1, LeaderEpoch(), BrokerEpoch()};
  v1::TierPointer pointer;
  SourceLog source{random.Fork("log")};
  ObjectPartCache cache{client, size_t{64} << 10};
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_TESTING_TIER_WORLD_H_
