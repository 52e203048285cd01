#include "client/blocking/blocking_transactional_producer.h"

#include <tuple>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::client {
namespace {

constexpr Duration kAbortTimeoutAtEnd = Duration::Seconds(5);

}  // namespace

BlockingTransactionalProducer::BlockingTransactionalProducer(
    TransactionOptions options, const absl::StatusOr<ClientConfig>& config)
    : runtime_(config) {
  if (runtime_.IsForked()) return;
  if (options.producer.bootstrap.empty()) options.producer.bootstrap = runtime_.bootstrap();
  runtime_.Run([&] {
    producer_ = std::make_unique<TransactionalProducer>(std::move(options), runtime_.transport(),
                                                        runtime_.executor(), runtime_.random());
  });
}

BlockingTransactionalProducer::~BlockingTransactionalProducer() {
  if (runtime_.IsForked()) {
    // The producer belongs to the parent process, whose threads may have held locks.
    std::ignore = producer_.release();
    return;
  }
  runtime_.Await<bool>([this](auto done) {
    producer_->Close(kAbortTimeoutAtEnd, [done = std::move(done)]() mutable { done(true); });
  });
  runtime_.Run([this] { producer_.reset(); });
}

absl::Status BlockingTransactionalProducer::Await(
    void (TransactionalProducer::*method)(TransactionalProducer::Done)) {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  return runtime_.Await<absl::Status>(
      [this, method](auto done) { (producer_.get()->*method)(std::move(done)); });
}

absl::Status BlockingTransactionalProducer::Begin() { return Await(&TransactionalProducer::Begin); }
absl::Status BlockingTransactionalProducer::Commit() {
  return Await(&TransactionalProducer::Commit);
}
absl::Status BlockingTransactionalProducer::Abort() { return Await(&TransactionalProducer::Abort); }

absl::Status BlockingTransactionalProducer::Send(const ProducerRecord& record) {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  absl::Status accepted;
  while (ErrorCodeOf(accepted = producer_->Send(record)) == v1::OVERLOADED) {
    runtime_.Await<bool>([this, bytes = BufferBytes(record)](auto done) {
      producer_->WhenRoom(bytes, [done = std::move(done)]() mutable { done(true); });
    });
  }
  return accepted;
}

absl::Status BlockingTransactionalProducer::Commit(BlockingGroupConsumer& consumer) {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  const absl::StatusOr<v1::CommitOffsetsRequest> offsets = consumer.OffsetsForTransaction();
  absl::Status status =
      runtime_.Await<absl::Status>([&](auto done) { producer_->Commit(offsets, std::move(done)); });
  if (status.ok()) {
    consumer.TransactionCommitted(*offsets);
  } else {
    status.Update(consumer.Rewind());
  }
  return status;
}

}  // namespace conclave::client
