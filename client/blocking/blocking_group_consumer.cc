#include "client/blocking/blocking_group_consumer.h"

#include <glog/logging.h>

#include <tuple>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::client {

BlockingGroupConsumer::BlockingGroupConsumer(GroupConsumerOptions options,
                                             std::vector<std::string> topics,
                                             const absl::StatusOr<ClientConfig>& config)
    : runtime_(config) {
  if (runtime_.IsForked()) return;
  if (options.consumer.bootstrap.empty()) options.consumer.bootstrap = runtime_.bootstrap();
  runtime_.Run([&] {
    consumer_ = std::make_unique<GroupConsumer>(std::move(options), runtime_.transport(),
                                                runtime_.executor(), runtime_.random());
    consumer_->Subscribe(std::move(topics));
  });
}

BlockingGroupConsumer::~BlockingGroupConsumer() {
  if (runtime_.IsForked()) {
    // The member belongs to the parent process, whose threads may have held locks.
    std::ignore = consumer_.release();
    return;
  }
  const absl::Status closed = Close();
  LOG_IF(WARNING, !closed.ok()) << "the consumer did not leave its group properly: "
                                << Describe(closed);
  runtime_.Run([this] { consumer_.reset(); });
}

Consumer::PollResult BlockingGroupConsumer::Poll(size_t max_records, Duration timeout) {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  return runtime_.Await<Consumer::PollResult>([this, max_records, timeout](auto done) {
    consumer_->Poll(max_records, runtime_.executor().clock().Now() + timeout, std::move(done));
  });
}

absl::Status BlockingGroupConsumer::Commit() {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  return runtime_.Await<absl::Status>([this](auto done) { consumer_->Commit(std::move(done)); });
}

absl::StatusOr<v1::CommitOffsetsRequest> BlockingGroupConsumer::OffsetsForTransaction() {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  return runtime_.Await<absl::StatusOr<v1::CommitOffsetsRequest>>(
      [this](auto done) { done(consumer_->OffsetsForTransaction()); });
}

void BlockingGroupConsumer::TransactionCommitted(const v1::CommitOffsetsRequest& offsets) {
  runtime_.Run([&] { consumer_->TransactionCommitted(offsets); });
}

absl::Status BlockingGroupConsumer::Rewind() {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  runtime_.Run([this] { consumer_->Rewind(); });
  return absl::OkStatus();
}

absl::Status BlockingGroupConsumer::Close() {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  return runtime_.Await<absl::Status>([this](auto done) { consumer_->Close(std::move(done)); });
}

}  // namespace conclave::client
