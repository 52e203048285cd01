#include "broker/kafka/exchange/kafka_exchange.h"

#include <algorithm>

#include "broker/kafka/exchange/errors.h"
#include "common/network/rpc/request_account.h"

namespace conclave::kafka {

absl::Status ConnectionState::CountMemory() {
  // The size is rounded down. The limit for the number of connections bounds the memory that is not
  // counted.
  constexpr size_t kStepBytes = 32 << 10;
  const size_t bytes = share_session_bytes + first_batches.EstimatedBytes() +
                       refused_batches.EstimatedBytes() + used_partitions.EstimatedBytes();
  if (!memory && bytes < kStepBytes) return absl::OkStatus();
  if (!memory) memory.emplace(environment.methods.gate().session_memory(), access.client());
  return memory->Resize(bytes - bytes % kStepBytes);
}

void KafkaExchange::CallAny(const char* method, AnyMessage request, Duration timeout,
                            AnyResponder::Done done) {
  Executor& executor = environment().executor;
  RequestContext context = context_;
  // The first operation takes over the request's memory reservation.
  context_.memory_share = nullptr;
  context.deadline = executor.clock().Now() + timeout;
  AnyResponder respond([&executor, done = std::move(done),
                        memory = memory_](absl::StatusOr<AnyMessage> response) mutable {
    const LendingScope lending(executor);
    executor.Post([done = std::move(done), memory = std::move(memory),
                   response = std::move(response)]() mutable {
      if (response.ok() && response->memory() != nullptr) memory->push_back(response->memory());
      done(std::move(response));
    });
  });
  environment().methods.CallAny(method, std::move(request), std::move(context), std::move(respond));
}

Future<bool> KafkaExchange::Pause(Duration duration) {
  const Future<bool>::Promise over;
  environment().executor.PostAfter(duration, [over] { over.Set(true); });
  return over.future();
}

bool KafkaExchange::ReserveMemory(size_t weight) {
  auto memory =
      RequestAccount(environment().methods.gate().request_memory(), context_).Reserve(weight);
  if (!memory.ok()) {
    CloseConnection(memory.status());
    return false;
  }
  memory_->push_back(*std::move(memory));
  return true;
}

int32_t KafkaExchange::ThrottleMilliseconds(ApiKey key) {
  // A throttled consumer may send nothing, not even heartbeats, so its throttle time must be short.
  const Duration longest =
      key == ApiKey::kProduce ? kLongestProduceThrottle : Duration::Seconds(10);
  ConnectionAuthState& access = connection_.access;
  const Duration wait = std::max(access.ThrottleTime(key),
                                 access.PauseBefore(key, environment().executor.clock().Now()));
  return static_cast<int32_t>(std::min(wait, longest).milliseconds());
}

ErrorCode KafkaExchange::Report(ErrorCode code) {
  if (first_error_ == ErrorCode::kNone) first_error_ = code;
  return code;
}

ErrorCode KafkaExchange::Report(const v1::Error& error) { return Report(ToKafka(error.code())); }

ErrorCode KafkaExchange::Report(const absl::Status& status) {
  return Report(ToKafka(ErrorCodeOf(status)));
}

Duration TimeoutOf(int32_t timeout_ms) {
  return timeout_ms > 0 ? Duration::Milliseconds(timeout_ms) : KafkaExchange::kDefaultTimeout;
}

}  // namespace conclave::kafka
