// Creates a topic, sends a record, and reads the topic, with the asynchronous clients.
//
//   bazel run //client/examples:hello -- 127.0.0.1:7401
#include <future>
#include <iostream>
#include <memory>
#include <string>

#include "client/admin/admin_client.h"
#include "client/base/client_runtime.h"
#include "client/consumer/consumer.h"
#include "client/producer/producer.h"
#include "common/base/error/error.h"

namespace {

using namespace conclave;
using namespace conclave::client;

constexpr char kTopic[] = "hello";

absl::Status CreateTopic(AdminClient& admin, ClientRuntime& runtime) {
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name(kTopic);
  const auto response = runtime.Await<absl::StatusOr<v1::CreateTopicsResponse>>(
      [&](auto done) { admin.CreateTopics(request, std::move(done)); });
  if (!response.ok()) return response.status();
  const v1::Error& error = response->topics(0).error();
  return error.code() == v1::TOPIC_ALREADY_EXISTS ? absl::OkStatus() : StatusFromError(error);
}

absl::Status Send(Producer& producer) {
  ProducerRecord record;
  record.topic = kTopic;
  record.key = "greeting";
  record.value = "hello, log";
  std::promise<Delivery> delivered;
  const absl::Status accepted =
      producer.Send(record, [&](const Delivery& delivery) { delivered.set_value(delivery); });
  if (!accepted.ok()) return accepted;
  const Delivery delivery = delivered.get_future().get();
  if (delivery.status.ok()) std::cout << "stored at offset " << delivery.offset << std::endl;
  return delivery.status;
}

// All methods of a consumer must be called on the executor. Await() does that, and waits for the
// result.
absl::Status Read(Consumer& consumer, ClientRuntime& runtime) {
  const auto result = runtime.Await<Consumer::PollResult>([&](auto done) {
    consumer.Assign({{{kTopic, PartitionIndex(0)}, StartAt::Earliest()}});
    consumer.Poll(100, runtime.executor().clock().Now() + Duration::Seconds(30), std::move(done));
  });
  if (!result.ok()) return result.status();
  for (const PartitionRecords& part : *result) {
    for (const RecordView& record : part.records) {
      std::cout << record.offset << ": " << record.value.value_or("(null)") << std::endl;
    }
  }
  return absl::OkStatus();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: hello BROKER_HOST:PORT" << std::endl;
    return 2;
  }
  AdminClient::Options administering;
  ProducerOptions producing;
  ConsumerOptions consuming;
  administering.bootstrap = producing.bootstrap = consuming.bootstrap = {argv[1]};

  ClientRuntime runtime;
  Transport& transport = runtime.transport();
  Executor& executor = runtime.executor();
  const Random& random = runtime.random();
  auto admin = std::make_unique<AdminClient>(administering, transport, executor, random);
  auto producer = std::make_unique<Producer>(producing, transport, executor, random);
  auto consumer = std::make_unique<Consumer>(consuming, transport, executor, random);

  absl::Status status = CreateTopic(*admin, runtime);
  if (status.ok()) status = Send(*producer);
  if (status.ok()) status = Read(*consumer, runtime);

  // Clients must be destroyed on the executor.
  runtime.Run([&] {
    consumer.reset();
    producer.reset();
    admin.reset();
  });
  if (!status.ok()) std::cerr << Describe(status) << std::endl;
  return status.ok() ? 0 : 1;
}
