// Sends a record, and reads all records that the group "greeters" has not processed yet.
#include <conclave/client/blocking/blocking_group_consumer.h>
#include <conclave/client/blocking/blocking_producer.h>
#include <conclave/common/base/error/error.h>

#include <iostream>

using namespace conclave;
using namespace conclave::client;

absl::Status Send(const std::string& broker, const std::string& topic) {
  ProducerOptions options;
  options.bootstrap = {broker};
  BlockingProducer producer(options);

  ProducerRecord record;
  record.topic = topic;
  record.key = "greeting";
  record.value = "hello, log";
  const Delivery delivery = producer.Send(record);
  if (delivery.status.ok()) std::cout << "stored at offset " << delivery.offset << std::endl;
  return delivery.status;
}

absl::Status Read(const std::string& broker, const std::string& topic) {
  GroupConsumerOptions options;
  options.consumer.bootstrap = {broker};
  options.consumer.reset = ResetPolicy::kEarliest;
  options.group = "greeters";
  options.auto_commit = false;
  BlockingGroupConsumer consumer(options, {topic});

  const Consumer::PollResult result = consumer.Poll(100, Duration::Seconds(30));
  if (!result.ok()) return result.status();
  for (const PartitionRecords& part : *result) {
    for (const RecordView& record : part.records) {
      std::cout << record.offset << ": " << record.value.value_or("(null)") << std::endl;
    }
  }
  // Commits after the work. If the program ends earlier, the group reads the records again.
  return consumer.Commit();
}

int main(int argc, char** argv) {
  if (argc != 3) {
    std::cerr << "usage: greet BROKER_HOST:PORT TOPIC" << std::endl;
    return 2;
  }
  absl::Status status = Send(argv[1], argv[2]);
  if (status.ok()) status = Read(argv[1], argv[2]);
  if (!status.ok()) std::cerr << Describe(status) << std::endl;
  return status.ok() ? 0 : 1;
}
