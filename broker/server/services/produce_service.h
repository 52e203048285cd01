#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "broker/partition/replica_manager.h"
#include "broker/server/services/produce_call.h"
#include "broker/server/services/produce_stream.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// Accepts records from producers (produce.proto). ProduceCall and ProduceStream do the work.
//
// Not thread-safe; use it on `executor`. All references must outlive it.
class ProduceService {
 public:
  // Handles one produce request. Returns the bytes that could not be appended at once.
  using Produce = std::function<size_t(produce_methods::ProduceRequest, const RequestContext&,
                                       ProduceCall::Answer)>;

  ProduceService(Produce produce, Executor& executor)
      : produce_(std::move(produce)), executor_(executor) {}
  // Creates a service that appends the produced batches to the logs of `replicas`.
  ProduceService(ReplicaManager& replicas, TransactionVerifier& verifications,
                 RecompressionQueue& recompressions, Executor& executor);

  void AddMethods(MethodTable& table);

 private:
  void Accept(std::unique_ptr<ProduceStream::Stream> stream, const FairBudget& budget);

  const Produce produce_;
  Executor& executor_;
  // The statistics of the streaming produce method. Each request on a stream counts separately.
  std::shared_ptr<MethodStatistics> statistics_;
  uint64_t last_stream_ = 0;
  std::map<uint64_t, std::shared_ptr<ProduceStream>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
