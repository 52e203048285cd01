// Copies the records of one topic to another, in upper case, until SIGTERM or Ctrl+C ends it. Each
// record arrives exactly once, whatever fails.
#include <conclave/client/blocking/blocking_transactional_producer.h>
#include <conclave/common/base/error/error.h>

#include <atomic>
#include <cctype>
#include <csignal>
#include <iostream>

using namespace conclave;
using namespace conclave::client;

std::atomic<bool> stop = false;

// Runs one transaction.
absl::Status CopySome(BlockingGroupConsumer& consumer, BlockingTransactionalProducer& producer,
                      const std::string& topic) {
  absl::Status status = producer.Begin();
  if (!status.ok()) return status;
  const Consumer::PollResult polled = consumer.Poll(500, Duration::Seconds(1));
  status = polled.status();
  for (size_t i = 0; polled.ok() && i < polled->size(); ++i) {
    for (const RecordView& input : (*polled)[i].records) {
      ProducerRecord output;
      output.topic = topic;
      output.value = input.value.value_or("");
      for (char& c : *output.value)
        c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      status.Update(producer.Send(output));
    }
  }
  if (status.ok()) return producer.Commit(consumer);
  status.Update(producer.Abort());
  status.Update(consumer.Rewind());
  return status;
}

int main(int argc, char** argv) {
  if (argc != 5) {
    std::cerr << "usage: upper BROKER_HOST:PORT FROM_TOPIC TO_TOPIC INSTANCE_NAME" << std::endl;
    return 2;
  }
  for (int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { stop = true; });

  TransactionOptions writing;
  writing.producer.bootstrap = {argv[1]};
  writing.transactional_id = argv[4];
  BlockingTransactionalProducer producer(writing);

  GroupConsumerOptions reading;
  reading.consumer.bootstrap = {argv[1]};
  reading.consumer.reset = ResetPolicy::kEarliest;
  reading.group = "upper";
  reading.transactional = true;
  BlockingGroupConsumer consumer(reading, {argv[2]});

  for (int failures = 0; !stop;) {
    const absl::Status status = CopySome(consumer, producer, argv[3]);
    failures = status.ok() ? 0 : failures + 1;
    if (!status.ok()) std::cerr << Describe(status) << std::endl;
    if (ErrorCodeOf(status) == v1::PRODUCER_FENCED || failures == 10) return 1;
  }
}
