#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCER_ID_ALLOCATOR_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCER_ID_ALLOCATOR_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/server.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// Assigns ids to idempotent producers (KIP-98). The active controller allocates blocks of ids to
// each broker, so no id is assigned twice in a cluster.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped. All references must
// outlive it.
class ProducerIdAllocator {
 public:
  // Returns the epoch of the broker's current registration; nullopt if there is none.
  using GetBrokerEpoch = std::function<std::optional<BrokerEpoch>()>;

  // `controllers` must call back on `executor`.
  ProducerIdAllocator(BrokerId self, GetBrokerEpoch broker_epoch, FailoverCaller& controllers,
                      Executor& executor);

  void AddMethods(MethodTable& table);

  // Assigns a new producer id. If the request contains a producer's id and epoch, the producer
  // keeps its id and gets the next epoch. If its epochs are exhausted, the producer gets a new id.
  void Init(const v1::InitProducerIdRequest& request,
            Responder<v1::InitProducerIdResponse> respond);

 private:
  using Waiting = std::vector<Responder<v1::InitProducerIdResponse>>;

  void AssignNewId(Responder<v1::InitProducerIdResponse> respond);
  void RequestBlock();
  void OnBlock(absl::StatusOr<v1::AllocateProducerIdsResponse> block);

  const BrokerId self_;
  const GetBrokerEpoch broker_epoch_;
  FailoverCaller& controllers_;
  Executor& executor_;
  // The unassigned ids of the current block are [next_, end_).
  int64_t next_ = 0;
  int64_t end_ = 0;
  bool requesting_ = false;
  // The requests that wait for the next block.
  Waiting waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCER_ID_ALLOCATOR_H_
