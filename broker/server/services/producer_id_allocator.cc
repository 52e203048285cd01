#include "broker/server/services/producer_id_allocator.h"

#include <limits>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::broker {
namespace {

constexpr Duration kBlockTimeout = Duration::Seconds(10);
constexpr size_t kMaxWaiting = 10'000;

// Returns true if the producer can repeat its request after this error of the controller. That is
// always safe, because ids that nobody received are only skipped.
bool MayRetry(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return IsRetriable(code) || code == v1::STALE_BROKER_EPOCH ||
         code == v1::BROKER_ID_NOT_REGISTERED;
}

}  // namespace

ProducerIdAllocator::ProducerIdAllocator(BrokerId self, GetBrokerEpoch broker_epoch,
                                         FailoverCaller& controllers, Executor& executor)
    : self_(self),
      broker_epoch_(std::move(broker_epoch)),
      controllers_(controllers),
      executor_(executor) {}

void ProducerIdAllocator::AddMethods(MethodTable& table) {
  table.Unary(produce_methods::kInitProducerId, executor_,
              [this](v1::InitProducerIdRequest request, const RequestContext& caller,
                     Responder<v1::InitProducerIdResponse> respond) {
                if (absl::Status allowed = caller.guard->CheckProducer(); !allowed.ok())
                  return respond(allowed);
                Init(request, std::move(respond));
              });
}

void ProducerIdAllocator::Init(const v1::InitProducerIdRequest& request,
                               Responder<v1::InitProducerIdResponse> respond) {
  executor_.CheckCurrent();
  if (!request.has_producer_id() && !request.has_producer_epoch()) {
    return AssignNewId(std::move(respond));
  }
  constexpr int32_t kLastEpoch = std::numeric_limits<int16_t>::max();
  if (!request.has_producer_id() || !request.has_producer_epoch() || request.producer_id() < 0 ||
      request.producer_epoch() < 0 || request.producer_epoch() > kLastEpoch) {
    return respond(MakeError(v1::INVALID_REQUEST,
                             "to get a new producer epoch, send both the producer id and its "
                             "current epoch; the epoch must be between 0 and 32767"));
  }
  if (IsTransactionalProducer(ProducerId(request.producer_id()))) {
    return respond(
        MakeError(v1::INVALID_REQUEST,
                  "the producer has a transactional id, so it must call InitTransactions"));
  }
  // No epoch is left, so the producer continues under a new id.
  if (request.producer_epoch() == kLastEpoch) return AssignNewId(std::move(respond));
  v1::InitProducerIdResponse response;
  response.set_producer_id(request.producer_id());
  response.set_producer_epoch(request.producer_epoch() + 1);
  respond(std::move(response));
}

void ProducerIdAllocator::AssignNewId(Responder<v1::InitProducerIdResponse> respond) {
  if (next_ < end_) {
    v1::InitProducerIdResponse response;
    response.set_producer_id(next_++);
    return respond(std::move(response));
  }
  if (waiting_.size() >= kMaxWaiting) {
    return respond(
        MakeError(v1::OVERLOADED, "too many producers are waiting for a producer id; try again"));
  }
  waiting_.push_back(std::move(respond));
  RequestBlock();
}

void ProducerIdAllocator::RequestBlock() {
  if (requesting_) return;
  const auto epoch = broker_epoch_();
  if (!epoch) {
    for (auto& respond : std::exchange(waiting_, {})) {
      respond(MakeError(v1::NOT_READY,
                        "this broker is not registered with the controllers yet; try again"));
    }
    return;
  }
  requesting_ = true;
  v1::AllocateProducerIdsRequest request;
  request.set_broker_id(self_.value());
  request.set_broker_epoch(epoch->value());
  // If a response is lost, the retry gets another block, and the ids of the first one stay unused.
  controllers_.Call<v1::AllocateProducerIdsRequest, v1::AllocateProducerIdsResponse>(
      controller_methods::kAllocateProducerIds, request, Repeatable::kYes,
      executor_.clock().Now() + kBlockTimeout,
      [this](absl::StatusOr<v1::AllocateProducerIdsResponse> block) { OnBlock(std::move(block)); });
}

void ProducerIdAllocator::OnBlock(absl::StatusOr<v1::AllocateProducerIdsResponse> block) {
  requesting_ = false;
  Waiting waiting = std::exchange(waiting_, {});
  if (!block.ok()) {
    const absl::Status error =
        MayRetry(block.status())
            ? MakeError(v1::NOT_READY,
                        "the controllers did not allocate producer ids; try again: " +
                            Describe(block.status()))
            : block.status();
    for (auto& respond : waiting) respond(error);
    return;
  }
  next_ = block->first_producer_id();
  end_ = next_ + block->count();
  for (auto& respond : waiting) AssignNewId(std::move(respond));
}

}  // namespace conclave::broker
