// The driver of Conclave's C++ client; see README.md.
#include <arpa/inet.h>
#include <glog/logging.h>
#include <sys/socket.h>

#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_split.h"
#include "client/blocking/blocking_group_consumer.h"
#include "client/blocking/blocking_producer.h"
#include "client/blocking/blocking_transactional_producer.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

using nlohmann::json;

class DrivenClient {
 public:
  absl::Status Handle(const json& request, json& response) {
    const std::string op = request.at("op");
    if (op == "open") return Open(request);
    if (op == "send") return Send(request.at("records"), response);
    if (op == "poll") return Poll(response);
    if (op == "commit_offsets") return consumer_->Commit();
    if (op == "begin") return transactor_->Begin();
    if (op == "abort") return transactor_->Abort();
    CHECK_EQ(op, "commit");
    return consumer_ ? transactor_->Commit(*consumer_) : transactor_->Commit();
  }

 private:
  absl::Status Open(const json& options) {
    ClientConfig config;
    config.bootstrap = absl::StrSplit(options.at("bootstrap").get<std::string>(), ',');
    config.ca_file = options.at("ca");
    config.user = options.at("user");
    config.password = options.at("password");
    output_ = options.at("output");
    TransactionOptions writing;
    writing.transactional_id = options.at("transactional_id");
    writing.timeout = Duration::Seconds(20);
    if (options.at("compression") == "gzip") writing.producer.compression = Compression::kGzip;
    if (!writing.transactional_id.empty()) {
      transactor_.emplace(writing, config);
    } else if (!output_.empty()) {
      producer_.emplace(writing.producer, config);
    }
    if (const std::string input = options.at("input"); !input.empty()) {
      GroupConsumerOptions reading;
      reading.consumer.reset = ResetPolicy::kEarliest;
      reading.consumer.rack = options.at("rack");
      reading.group = options.at("group");
      reading.client_id = options.at("name");
      reading.auto_commit = false;
      reading.transactional = transactor_.has_value();
      consumer_.emplace(reading, std::vector{input}, config);
    }
    return absl::OkStatus();
  }

  absl::Status Send(const json& requested, json& response) {
    std::vector<ProducerRecord> records;
    for (const json& each : requested) {
      ProducerRecord& record = records.emplace_back();
      record.topic = output_;
      record.partition = PartitionIndex(each.at("partition").get<int32_t>());
      record.key = each.at("key").get<std::string>();
      if (!each.at("value").is_null()) record.value = each.at("value").get<std::string>();
    }
    absl::Status status;
    if (transactor_) {
      for (const ProducerRecord& record : records) status.Update(transactor_->Send(record));
      return status;
    }
    for (const Delivery& delivery : producer_->SendAll(records)) {
      status.Update(delivery.status);
      response["offsets"].push_back(delivery.offset.value());
    }
    return status;
  }

  absl::Status Poll(json& response) {
    const Consumer::PollResult polled = consumer_->Poll(500, Duration::Milliseconds(500));
    if (!polled.ok()) return polled.status();
    for (const PartitionRecords& part : *polled) {
      for (const RecordView& record : part.records) {
        response["records"].push_back({{"partition", part.partition.partition.value()},
                                       {"offset", record.offset.value()},
                                       {"key", record.key.value_or("")},
                                       {"value", record.value ? json(*record.value) : json()}});
      }
    }
    return absl::OkStatus();
  }

  std::string output_;
  std::optional<BlockingGroupConsumer> consumer_;
  std::optional<BlockingProducer> producer_;
  std::optional<BlockingTransactionalProducer> transactor_;
};

void ServeConnection(int connection) {
  FILE* lines = fdopen(connection, "r");
  PCHECK(lines != nullptr);
  char* line = nullptr;
  size_t capacity = 0;
  for (DrivenClient client; getline(&line, &capacity, lines) > 0;) {
    json response = json::object();
    const absl::Status status = client.Handle(json::parse(line), response);
    if (!status.ok()) response["error"] = Describe(status);
    const std::string text = response.dump() + "\n";
    if (send(connection, text.data(), text.size(), MSG_NOSIGNAL) != std::ssize(text)) break;
  }
  std::free(line);
  std::fclose(lines);
}

}  // namespace
}  // namespace conclave::client

int main() {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof(address);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  PCHECK(bind(listener, generic, size) == 0 && listen(listener, 100) == 0 &&
         getsockname(listener, generic, &size) == 0);
  std::cout << ntohs(address.sin_port) << std::endl;
  while (true) {
    std::thread(conclave::client::ServeConnection, accept(listener, nullptr, nullptr)).detach();
  }
}
