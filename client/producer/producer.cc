#include "client/producer/producer.h"

#include <cstdint>
#include <utility>

#include "client/base/option_check.h"
#include "client/producer/producer_core.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::client {
namespace {

absl::Status Check(const ProducerRecord& record) {
  if (record.topic.empty()) return MakeError(v1::INVALID_TOPIC, "the record names no topic");
  if (record.partition && record.partition->value() < 0) {
    return MakeError(v1::INVALID_PARTITIONS, "partition ", record.partition->value(), " of ",
                     record.topic, " does not exist; the first partition is 0");
  }
  if (record.timestamp_ms && *record.timestamp_ms < kNoTimestamp) {
    return MakeError(v1::INVALID_TIMESTAMP, "the record's timestamp is ", *record.timestamp_ms,
                     "; it must be a number of milliseconds since 1970");
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckOptions(const ProducerOptions& options) {
  return OptionCheck()
      .Bootstrap(options.bootstrap)
      .Require(v1::Acks_IsValid(options.acks), "acks", "be a value of v1::Acks")
      .Range("batch_bytes", options.batch_bytes, 0, INT32_MAX)
      .NotNegative("linger", options.linger)
      .Require(options.delivery_timeout > options.linger, "delivery_timeout",
               "be greater than linger")
      .Milliseconds("request_timeout", options.request_timeout)
      // Brokers remember only five batches of an idempotent producer.
      .Range("max_in_flight", options.max_in_flight, 1, options.idempotent ? 5 : INT32_MAX)
      .Range("buffer_bytes", options.buffer_bytes, 1, SIZE_MAX)
      .Range("request_bytes", options.request_bytes, 1, INT32_MAX)
      .NotNegative("unknown_topic_timeout", options.unknown_topic_timeout)
      .Positive("retry_pause", options.retry_pause)
      .Positive("retry_pause_max", options.retry_pause_max)
      .status();
}

Producer::Producer(ProducerOptions options, Transport& transport, Executor& executor,
                   const Random& random)
    : options_error_(CheckOptions(options)),
      core_(std::make_shared<Core>(std::move(options), transport, executor, random)) {}

Producer::~Producer() = default;

absl::Status Producer::Send(const ProducerRecord& record, DeliveryDone done) {
  if (!options_error_.ok()) return options_error_;
  RETURN_IF_ERROR(Check(record));
  return core_->Send(record, std::move(done));
}

void Producer::WhenRoom(size_t bytes, absl::AnyInvocable<void()> room) {
  core_->accumulator().WhenRoom(bytes, std::move(room));
}

void Producer::Flush(absl::AnyInvocable<void()> done) { core_->Flush(std::move(done)); }

void Producer::Close(Duration timeout, absl::AnyInvocable<void()> done) {
  core_->Close(timeout, std::move(done));
}

void Producer::UseTransactions(std::string transactional_id) {
  core_->UseTransactions(std::move(transactional_id));
}

void Producer::SetEpoch(ProducerId id, ProducerEpoch epoch) { core_->SetIdentity({id, epoch}); }

void Producer::Discard(const absl::Status& why) { core_->Discard(why); }

size_t Producer::buffered_bytes() const { return core_->accumulator().used(); }

}  // namespace conclave::client
