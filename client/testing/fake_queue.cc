#include "client/testing/fake_queue.h"

#include <utility>

#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::client_testing {

void FakeQueue::Session::OnMessage(v1::ShareSessionRequest request) {
  if (request.has_open()) partition = request.added(0);
  v1::ShareSessionResponse response;
  response.set_lock_duration_ms(30'000);
  response.set_credit_has_ended(request.ends_credit());
  for (const auto& each : request.acknowledgements()) {
    response.add_results()->set_id(each.id());
    types.push_back(each.ranges(0).type());
  }
  for (int i = 0; i < request.credit(); ++i) {
    v1::ShareDelivery& delivery = *response.add_deliveries();
    delivery.set_topic_id(partition.topic_id());
    delivery.set_partition(partition.partition());
    delivery.add_records()->set_offset(++offset);
    delivery.add_acquired()->set_last_offset(offset);
  }
  stream->Send(response);
}

void AddQueueMethods(FakeQueue* queue, const FakeWorld& world, MethodTable& methods,
                     Executor& executor) {
  methods.Unary(group_methods::kFindCoordinator, executor, [&world](auto, auto, auto answer) {
    v1::FindCoordinatorResponse response;
    response.set_endpoint(world.endpoints.at(1));
    answer(response);
  });
  methods.Unary(share_methods::kShareHeartbeat, executor, [queue](auto request, auto, auto answer) {
    queue->epochs.push_back(request.member_epoch());
    if (!queue->refusal.ok()) return answer(std::exchange(queue->refusal, absl::OkStatus()));
    v1::ShareHeartbeatResponse response;
    response.set_member_epoch(1);
    response.set_heartbeat_interval_ms(3000);
    answer(response);
  });
  methods.Stream<v1::ShareSessionRequest, v1::ShareSessionResponse>(
      share_methods::kShareSession, executor, [queue](auto stream) {
        FakeQueue::Session& session = queue->sessions.emplace_back();
        session.stream = std::move(stream);
        session.stream->Start(&session);
      });
}

}  // namespace conclave::client_testing
