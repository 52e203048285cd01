#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "broker/partition/replica_set.h"
#include "broker/server/services/producer_ids.h"
#include "common/executor/executor.h"
#include "common/rpc/produce_methods.h"
#include "common/rpc/server.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// Accepts records from producers (produce.proto). It checks each batch and appends it to the log of
// its partition. It responds when the batch is committed (acks=all), or after the append (acks=1).
// With acks=0, requests on a stream get no response. If an idempotent producer sends a batch again,
// the response contains the offsets of the stored batch.
//
// Not thread-safe; use it on the executor of the partitions. All references must outlive it.
class ProduceService {
 public:
  ProduceService(ReplicaSet& replicas, ProducerIds& producer_ids, Executor& executor);
  ~ProduceService();

  void AddMethods(MethodTable& table);

  using Answer = std::function<void(v1::ProduceResponse)>;
  // `answer` is called once, possibly before this returns.
  void Produce(produce_methods::ProduceRequest request, Answer answer);

 private:
  class Request;
  class RequestStream;

  ReplicaSet& replicas_;
  ProducerIds& producer_ids_;
  Executor& executor_;
  // Of the stream method; each request on a stream counts.
  std::shared_ptr<MethodStatistics> statistics_;
  uint64_t last_stream_ = 0;
  std::map<uint64_t, std::shared_ptr<RequestStream>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_SERVICE_H_
