#include "broker/server/services/produce_service.h"

#include <optional>
#include <utility>

#include "broker/server/services/partition_lookup.h"
#include "common/base/budget/request_weight.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/request_account.h"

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

ProduceService::Produce ProduceTo(ReplicaManager& replicas, TransactionVerifier& verifications,
                                  RecompressionQueue& recompressions, Executor& executor) {
  const auto context = std::make_shared<const ProduceCall::Context>(ProduceCall::Context{
      .find_leader =
          [&replicas](const PartitionName& name, Permissions& permissions) {
            return FindLeaderForUpdate(replicas, name, permissions);
          },
      .find_replica = [&replicas](const PartitionId& id) { return replicas.FindForUpdate(id); },
      .undelete_epoch_of =
          [&replicas](const PartitionId& id) {
            const Partition* partition = replicas.image().FindPartition(id);
            return partition != nullptr ? partition->undelete_epoch : std::nullopt;
          },
      .executor = executor,
      .verifications = &verifications,
      .recompressions = &recompressions,
      .copy_pace = &replicas.copy_pace()});
  return
      [context](ProduceRequest request, const RequestContext& caller, ProduceCall::Answer answer) {
        return ProduceCall::Start(*context, std::move(request), *caller.guard, std::move(answer),
                                  AccountOf(caller));
      };
}

}  // namespace

ProduceService::ProduceService(ReplicaManager& replicas, TransactionVerifier& verifications,
                               RecompressionQueue& recompressions, Executor& executor)
    : ProduceService(ProduceTo(replicas, verifications, recompressions, executor), executor) {}

void ProduceService::Accept(std::unique_ptr<ProduceStream::Stream> stream,
                            const FairBudget& budget) {
  const auto produce = [this, caller = stream->context(),
                        account = RequestAccount(budget, stream->context())](
                           ProduceRequest request, ProduceCall::Answer answer) mutable {
    size_t weight = 0;
    for (const auto& partition : request.message.partitions())
      weight += WeightOfItem(partition.topic().size() + partition.topic_id().size());
    // The request counts until it is answered, even if its stream ends first.
    const auto memory = std::make_shared<FairBudget::Reservation>();
    const size_t waiting =
        produce_(std::move(request), caller,
                 [this, start = executor_.clock().Now(), memory,
                  answer = std::move(answer)](v1::ProduceResponse response) {
                   statistics_->Finished(executor_.clock().Now() - start, FirstError(response));
                   answer(std::move(response));
                 });
    *memory = account.Charge(weight + waiting);
    return waiting;
  };
  const uint64_t number = ++last_stream_;
  const auto requests = std::make_shared<ProduceStream>(std::move(stream), produce,
                                                        [this, number] { streams_.erase(number); });
  streams_.emplace(number, requests);
  requests->Start();
}

void ProduceService::AddMethods(MethodTable& table) {
  statistics_ = table.StatisticsOf(produce_methods::kProduceStreamWithPayloads.name);
  table.Unary(produce_methods::kProduceWithPayloads, executor_,
              [this](ProduceRequest request, const RequestContext& caller,
                     Responder<v1::ProduceResponse> respond) {
                auto shared = std::make_shared<Responder<v1::ProduceResponse>>(std::move(respond));
                produce_(std::move(request), caller, [shared](v1::ProduceResponse response) {
                  (*shared)(std::move(response));
                });
              });
  table.Stream<ProduceRequest, v1::ProduceResponse>(
      produce_methods::kProduceStreamWithPayloads, executor_,
      [this, budget = table.gate().request_memory()](
          std::unique_ptr<ProduceStream::Stream> stream) { Accept(std::move(stream), budget); });
}

}  // namespace conclave::broker
