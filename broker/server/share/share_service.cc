#include "broker/server/share/share_service.h"

#include <functional>

#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/allow_all_guard.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/produce_methods.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/produce.pb.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

void ShareService::AddMethods(MethodTable& table) {
  table.Stream<v1::ShareSessionRequest, share_methods::SessionResponse>(
      share_methods::kShareSessionWithPayloads, context_.executor(),
      std::bind_front(&ShareService::Accept, this, std::ref(table.gate())));
  table.Unary(peer_methods::kInspectSharePartitions, context_.executor(),
              [this](const v1::InspectSharePartitionsRequest& request, const RequestContext&,
                     Responder<v1::InspectSharePartitionsResponse> respond) {
                respond(drivers_.Inspect(request));
              });
}

void ShareService::Accept(Gate& gate, std::unique_ptr<ShareSession::Stream> stream) {
  const uint64_t number = ++last_session_;
  sessions_
      .try_emplace(number, drivers_, gate, std::move(stream),
                   [this, number] { sessions_.erase(number); })
      .first->second.Start();
}

ShareContext ShareContextOf(FetchService& fetches, ReplicaManager& replicas,
                            InterBrokerClient& peers) {
  const auto at_coordinator = [&peers](auto method) {
    return [&peers, method](auto request, auto done) {
      const auto coordinator = peers.CoordinatorOf(kConsumerOffsetsTopic, request.group());
      peers.Call(coordinator, method, std::move(request), std::move(done));
    };
  };
  return {.fetch = fetches.ContextOf({.guard = std::make_shared<AllowAllGuard>()}),
          .image = replicas.image(),
          .leaderships = replicas.leaderships(),
          .claim = at_coordinator(peer_methods::kClaimShareProgress),
          .store = at_coordinator(peer_methods::kStoreShareProgress),
          .produce = [&peers](v1::ProduceRequest request, auto done) {
            constexpr Duration kTimeout = Duration::Seconds(15);
            request.set_timeout_ms(static_cast<int32_t>(kTimeout.milliseconds()));
            const v1::ProducePartition& target = request.partitions(0);
            const auto leader = peers.LeaderOf(
                {*TopicId::FromBytes(target.topic_id()), PartitionIndex(target.partition())});
            peers.Call(leader, produce_methods::kProduce, std::move(request), std::move(done),
                       kTimeout);
          }};
}

}  // namespace conclave::broker
