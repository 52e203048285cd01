#ifndef CONCLAVE_CLIENT_TESTING_FAKE_QUEUE_H_
#define CONCLAVE_CLIENT_TESTING_FAKE_QUEUE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "client/testing/fake_broker.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/server.h"
#include "common/network/rpc/server_stream.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::client_testing {

// A share group that always has records, and confirms every acknowledgement. Use it on the executor
// of the fake brokers.
struct FakeQueue {
  // A session delivers records only from its first partition. Their offsets start at 1.
  struct Session : MessageHandler<v1::ShareSessionRequest> {
    void OnMessage(v1::ShareSessionRequest request) override;
    void OnHalfClose() override { stream->Finish(absl::OkStatus()); }
    void OnClosed(absl::Status) override {}

    std::unique_ptr<TypedServerStream<v1::ShareSessionRequest, v1::ShareSessionResponse>> stream;
    v1::ShareSessionPartition partition;
    std::vector<v1::AcknowledgeType> types;
    int64_t offset = 0;
  };

  std::deque<Session> sessions;
  // The member epochs of all heartbeats.
  std::vector<int> epochs;
  // The next heartbeat gets this error.
  absl::Status refusal;
};

// Lets a fake broker serve the queue, which must exist during each request. Broker 1 is the
// coordinator.
void AddQueueMethods(FakeQueue* queue, const FakeWorld& world, MethodTable& methods,
                     Executor& executor);

}  // namespace conclave::client_testing

#endif  // CONCLAVE_CLIENT_TESTING_FAKE_QUEUE_H_
