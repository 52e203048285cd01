// The driver of Conclave's C++ client; see README.md.
#include <arpa/inet.h>
#include <glog/logging.h>
#include <sys/socket.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_split.h"
#include "client/blocking/blocking_group_consumer.h"
#include "client/blocking/blocking_producer.h"
#include "client/blocking/blocking_transactional_producer.h"
#include "client/blocking/worker.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"

namespace conclave::client {
namespace {

using nlohmann::json;

class RecordingWorker {
 public:
  RecordingWorker(const std::string& group, const std::string& topic, const ClientConfig& config)
      : worker_({.group = group, .topics = {topic}, .concurrency = 2}, config) {
    ended_ = std::async(std::launch::async, [this] {
      return worker_.Run([this](const Job& job) { return Handle(job); },
                         [this](const Job& job, JobOutcome, const absl::Status& status) {
                           AddResult(job, status);
                         });
    });
  }
  ~RecordingWorker() { Stop().IgnoreError(); }

  absl::Status TakeAttempts(json& response) {
    response["is_running"] = ended_.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
    const MutexLock lock(mutex_);
    response["attempts"] = std::exchange(attempts_, json::array());
    return absl::OkStatus();
  }

  absl::Status Stop() {
    worker_.Stop();
    return ended_.get();
  }

 private:
  // Python's time.monotonic_ns() reads the same clock.
  static int64_t Now() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

  JobOutcome Handle(const Job& job) {
    const int64_t begin = Now();
    const int64_t offset = job.record.offset();
    std::this_thread::sleep_for(std::chrono::milliseconds(offset % 200 == 3 ? 4000 : 5));
    const bool rejects = offset % 20 == 0;
    const bool fails = offset % 20 == 1 || (offset % 20 == 2 && job.delivery_count == 1);
    const json record = {{"partition", job.partition.partition.value()},
                         {"offset", offset},
                         {"key", job.record.key()},
                         {"value", job.record.value()}};
    const MutexLock lock(mutex_);
    unanswered_[job.id] = {{"record", record},
                           {"count", job.delivery_count},
                           {"begin", begin},
                           {"end", Now()},
                           {"outcome", rejects ? "reject" : (fails ? "release" : "accept")}};
    return rejects ? JobOutcome::Reject() : (fails ? JobOutcome::Release() : JobOutcome::Accept());
  }

  void AddResult(const Job& job, const absl::Status& status) {
    const MutexLock lock(mutex_);
    auto attempt = unanswered_.extract(job.id);
    // A worker that stops returns jobs without calling the handler.
    if (attempt.empty()) return;
    attempt.mapped()["error"] = status.ok() ? "" : Describe(status);
    attempts_.push_back(std::move(attempt.mapped()));
  }

  Worker worker_;
  Mutex mutex_;
  std::map<JobId, json> unanswered_ ABSL_GUARDED_BY(mutex_);
  json attempts_ ABSL_GUARDED_BY(mutex_) = json::array();
  std::shared_future<absl::Status> ended_;
};

class DrivenClient {
 public:
  absl::Status Handle(const json& request, json& response) {
    const std::string op = request.at("op");
    if (op == "open") return Open(request);
    if (op == "send") return Send(request.at("records"), response);
    if (op == "poll") return Poll(response);
    if (op == "commit_offsets") return consumer_->Commit();
    if (op == "take_attempts") return worker_->TakeAttempts(response);
    if (op == "stop_worker") return worker_->Stop();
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
    if (options.at("protocol") == "share") {
      worker_.emplace(options.at("group").get<std::string>(),
                      options.at("input").get<std::string>(), config);
      return absl::OkStatus();
    }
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
  std::optional<RecordingWorker> worker_;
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
