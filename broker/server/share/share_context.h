#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_CONTEXT_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_CONTEXT_H_

#include <cstddef>
#include <functional>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/leadership/leadership_context.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/share/types.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// The parts of a shard that its share partitions use. All callbacks run in a later task of the
// shard's executor. The references must outlive this object.
struct ShareContext {
  template <class Request, class Response>
  using Call = std::function<void(Request, std::function<void(const absl::StatusOr<Response>&)>)>;

  // Gives read access to the shard's logs, without checking permissions.
  FetchContext fetch;
  const MetadataImage& image;
  const LeadershipContext& leaderships;
  // `claim` and `store` call the group's coordinator. `produce` calls the leader of the request's
  // only partition. None of them retries.
  Call<v1::ClaimShareProgressRequest, v1::ClaimShareProgressResponse> claim;
  Call<v1::StoreShareProgressRequest, v1::StoreShareProgressResponse> store;
  Call<v1::ProduceRequest, v1::ProduceResponse> produce;
  // The bytes in all ShareReadCache objects of the shard.
  size_t cached_bytes = 0;

  Executor& executor() const { return fetch.executor; }
  share::Now Now() const { return {executor().clock().Now(), executor().clock().WallNow()}; }
  absl::StatusOr<const Replica*> Leader(const PartitionId& id) const {
    return fetch.find_leader({"", id.topic.ToBytes(), id.index.value()}, std::nullopt);
  }
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_CONTEXT_H_
