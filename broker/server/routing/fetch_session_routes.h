#ifndef CONCLAVE_BROKER_SERVER_ROUTING_FETCH_SESSION_ROUTES_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_FETCH_SESSION_ROUTES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "absl/status/statusor.h"
#include "broker/server/routing/shard_finder.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::broker {

// Remembers which shard has each partition of a fetch session, and splits the session's requests.
// After an error, it looks up the partition's shard again, because the partition may have moved to
// this broker. Not thread-safe.
class FetchSessionRoutes {
 public:
  using Parts = std::map<int, v1::FetchSessionRequest>;

  // Returns a request for each shard that has partitions now. A shard that is new in the session
  // gets a full request, not an incremental one. Returns INVALID_REQUEST if the session gets too
  // large. The size limit is divided by `busy_shards`, the number of shards that had records for
  // the last response.
  absl::StatusOr<Parts> Split(v1::FetchSessionRequest request, const ShardFinder& finder,
                              size_t busy_shards = SIZE_MAX);

  // Sorts the merged response of the shards, removes the records that exceed its limits, and notes
  // which partitions have an error. The partitions start in the order of the first request. A
  // partition that gets records moves to the end, so that the partitions are served round-robin
  // (KIP-227).
  void Finish(fetch_methods::FetchResponse& response, int32_t max_bytes);

 private:
  // The topic's name, its id, and the partition.
  using Key = std::tuple<std::string, std::string, int32_t>;
  struct Route {
    v1::FetchPartition asked = {};
    int shard = 0;
    // The partition's position in the order in which the session serves its partitions.
    size_t place = 0;
  };

  template <class Item>
  static Key KeyOf(const Item& item) {
    return {item.topic(), item.topic_id(), item.partition()};
  }
  void Remove(const Route& route, Parts& parts);
  void Add(const Route& route, Parts& parts);

  std::map<Key, Route> routes_;
  size_t next_place_ = 0;
  std::set<Key> failed_;
  // The number of partitions of each shard.
  std::map<int, size_t> counts_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_FETCH_SESSION_ROUTES_H_
