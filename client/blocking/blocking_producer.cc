#include "client/blocking/blocking_producer.h"

#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::client {
namespace {

// All calls of Send() have returned before the producer is closed. Only records with acks=none may
// still be on their way to the network.
constexpr Duration kCloseTimeout = Duration::Seconds(5);

std::future<Delivery> Refused(const ProducerRecord& record, absl::Status why) {
  std::promise<Delivery> refused;
  refused.set_value({.status = std::move(why),
                     .partition = {record.topic, record.partition.value_or(PartitionIndex(-1))}});
  return refused.get_future();
}

}  // namespace

BlockingProducer::BlockingProducer(ProducerOptions options,
                                   const absl::StatusOr<ClientConfig>& config)
    : runtime_(config) {
  if (options.bootstrap.empty()) options.bootstrap = runtime_.bootstrap();
  producer_ = std::make_unique<Producer>(std::move(options), runtime_.transport(),
                                         runtime_.executor(), runtime_.random());
}

BlockingProducer::~BlockingProducer() {
  if (runtime_.IsForked()) {
    // The producer belongs to the parent process, whose threads may have held locks.
    std::ignore = producer_.release();
    return;
  }
  runtime_.Await<bool>([this](auto done) {
    producer_->Close(kCloseTimeout, [done = std::move(done)]() mutable { done(true); });
  });
  runtime_.Run([this] { producer_.reset(); });
}

Delivery BlockingProducer::Send(const ProducerRecord& record) { return Start(record).get(); }

std::vector<Delivery> BlockingProducer::SendAll(std::span<const ProducerRecord> records) {
  std::vector<std::future<Delivery>> started;
  started.reserve(records.size());
  for (const ProducerRecord& record : records) started.push_back(Start(record));
  std::vector<Delivery> deliveries;
  deliveries.reserve(records.size());
  for (std::future<Delivery>& delivery : started) deliveries.push_back(delivery.get());
  return deliveries;
}

std::future<Delivery> BlockingProducer::Start(const ProducerRecord& record) {
  if (absl::Status can = runtime_.CheckCanWait(); !can.ok()) return Refused(record, can);
  while (true) {
    std::promise<Delivery> promise;
    std::future<Delivery> delivery = promise.get_future();
    const absl::Status accepted = producer_->Send(
        record,
        [promise = std::move(promise)](const Delivery& d) mutable { promise.set_value(d); });
    if (accepted.ok()) return delivery;
    if (ErrorCodeOf(accepted) != v1::OVERLOADED) return Refused(record, accepted);
    runtime_.Await<bool>([this, bytes = BufferBytes(record)](auto done) {
      producer_->WhenRoom(bytes, [done = std::move(done)]() mutable { done(true); });
    });
  }
}

}  // namespace conclave::client
