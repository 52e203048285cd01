#include "broker/server/services/produce_service.h"

#include <utility>

#include "broker/server/services/partition_lookup.h"

namespace conclave::broker {

using produce_methods::ProduceRequest;

namespace {

// Returns the error of the first partition that has one; NONE if all were successful.
v1::ErrorCode FirstError(const v1::ProduceResponse& response) {
  for (const v1::ProducePartitionResult& partition : response.partitions()) {
    if (partition.error().code() != v1::NONE) return partition.error().code();
  }
  return v1::NONE;
}

}  // namespace

ProduceService::ProduceService(ReplicaSet& replicas, ProducerIds& producer_ids, Executor& executor)
    : context_{
          .find_leader =
              [&replicas](const PartitionName& name, Permissions& permissions) {
                return FindLeaderForUpdate(replicas, name, permissions);
              },
          .find_replica = [&replicas](const PartitionId& id) { return replicas.FindForUpdate(id); },
          .executor = executor},
      producer_ids_(producer_ids) {}

void ProduceService::Accept(std::unique_ptr<ProduceStream::Stream> stream) {
  const auto produce = [this, guard = stream->context().guard](ProduceRequest request,
                                                               ProduceCall::Answer answer) {
    return ProduceCall::Start(context_, std::move(request), *guard,
                              [this, start = context_.executor.clock().Now(),
                               answer = std::move(answer)](v1::ProduceResponse response) {
                                statistics_->Finished(context_.executor.clock().Now() - start,
                                                      FirstError(response));
                                answer(std::move(response));
                              });
  };
  const uint64_t number = ++last_stream_;
  const auto requests = std::make_shared<ProduceStream>(std::move(stream), produce,
                                                        [this, number] { streams_.erase(number); });
  streams_.emplace(number, requests);
  requests->Start();
}

void ProduceService::AddMethods(MethodTable& table) {
  statistics_ = table.StatisticsOf(produce_methods::kProduceStreamWithPayloads.name);
  table.Unary<ProduceRequest, v1::ProduceResponse>(
      produce_methods::kProduceWithPayloads, context_.executor,
      [this](ProduceRequest request, const RequestContext& caller,
             Responder<v1::ProduceResponse> respond) {
        auto shared = std::make_shared<Responder<v1::ProduceResponse>>(std::move(respond));
        ProduceCall::Start(
            context_, std::move(request), *caller.guard,
            [shared](v1::ProduceResponse response) { (*shared)(std::move(response)); });
      });
  table.Stream<ProduceRequest, v1::ProduceResponse>(
      produce_methods::kProduceStreamWithPayloads, context_.executor,
      [this](std::unique_ptr<ProduceStream::Stream> stream) { Accept(std::move(stream)); });
  table.Unary<v1::InitProducerIdRequest, v1::InitProducerIdResponse>(
      produce_methods::kInitProducerId, context_.executor,
      [this](v1::InitProducerIdRequest request, const RequestContext& caller,
             Responder<v1::InitProducerIdResponse> respond) {
        if (absl::Status allowed = caller.guard->CheckProducer(); !allowed.ok())
          return respond(allowed);
        producer_ids_.Init(request, std::move(respond));
      });
}

}  // namespace conclave::broker
