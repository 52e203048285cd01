#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>

#include "broker/partition/replica_set.h"
#include "broker/server/services/produce_call.h"
#include "broker/server/services/produce_stream.h"
#include "broker/server/services/producer_ids.h"
#include "common/executor/executor.h"
#include "common/rpc/produce_methods.h"
#include "common/rpc/server.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// Accepts records from producers (produce.proto). ProduceCall and ProduceStream do the work.
//
// Not thread-safe; use it on the executor of the partitions. All references must outlive it.
class ProduceService {
 public:
  ProduceService(ReplicaSet& replicas, ProducerIds& producer_ids, Executor& executor);

  void AddMethods(MethodTable& table);

 private:
  void Accept(std::unique_ptr<ProduceStream::Stream> stream);

  const ProduceCall::Context context_;
  ProducerIds& producer_ids_;
  // The statistics of the stream method, in which each request counts.
  std::shared_ptr<MethodStatistics> statistics_;
  uint64_t last_stream_ = 0;
  std::map<uint64_t, std::shared_ptr<ProduceStream>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
