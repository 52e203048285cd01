#ifndef CONCLAVE_CLIENT_BLOCKING_BLOCKING_PRODUCER_H_
#define CONCLAVE_CLIENT_BLOCKING_BLOCKING_PRODUCER_H_

#include <future>
#include <memory>
#include <span>
#include <vector>

#include "absl/status/statusor.h"
#include "client/base/client_runtime.h"
#include "client/config/client_config.h"
#include "client/producer/producer.h"
#include "client/producer/producer_record.h"

namespace conclave::client {

// Sends records and waits until they are stored. This is Producer for programs without executors
// and callbacks. It has its own thread and its own connections, so create one and share it.
//
// Thread-safe. The destructor must not run during another call. After fork(), records fail with
// INVALID_REQUEST (see ClientRuntime).
//
//   ProducerOptions options;
//   options.bootstrap = {"127.0.0.1:7401"};
//   BlockingProducer producer(options);
//   ProducerRecord record;
//   record.topic = "t";
//   record.value = "v";
//   const Delivery delivery = producer.Send(record);
//   if (!delivery.status.ok()) std::cerr << Describe(delivery.status);
class BlockingProducer {
 public:
  // `config` supplies the credentials. Its bootstrap addresses are used if `options` has no
  // addresses.
  explicit BlockingProducer(ProducerOptions options,
                            const absl::StatusOr<ClientConfig>& config = LoadClientConfig());
  ~BlockingProducer();

  // Sends a record and waits until it is stored or has failed. This takes at most about
  // `delivery_timeout`, unless the buffer is full.
  Delivery Send(const ProducerRecord& record);

  // Sends many records together, which is much faster than one Send() for each. Waits until all are
  // stored or have failed, and returns one result for each record, in the same order.
  std::vector<Delivery> SendAll(std::span<const ProducerRecord> records);

 private:
  // Passes the record to the producer. Waits only while the producer's buffer is full.
  std::future<Delivery> Start(const ProducerRecord& record);

  ClientRuntime runtime_;
  std::unique_ptr<Producer> producer_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BLOCKING_BLOCKING_PRODUCER_H_
