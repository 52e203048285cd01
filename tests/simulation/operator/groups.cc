#include "tests/simulation/operator/groups.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace conclave::operator_sim {

void Groups::Start(const std::string& group) {
  Stop(group);
  std::vector<std::string> topics;
  for (const PartitionId& id : ApplicationPartitions(world_.image())) {
    if (id.index.value() == 0)
      topics.push_back(world_.image().FindTopicIncludingDeleted(id.topic)->name);
  }
  if (topics.empty()) return;
  world_.plane().WriteTrace("start " + group);
  group == kShareGroup ? StartWorker(std::move(topics)) : StartReader(std::move(topics));
}

void Groups::Stop(const std::string& group) {
  const auto stop = [&](cluster_sim::ClientHost& host, auto& member) {
    if (member == nullptr) return;
    world_.plane().WriteTrace("stop " + group);
    bool is_closed = false;
    host.executor().Post([&] { member->Close([&](const absl::Status&) { is_closed = true; }); });
    world_.RunUntil(Duration::Seconds(2), [&] { return is_closed; });
    host.Crash(member);
  };
  group == kShareGroup ? stop(world_.site().worker, worker_) : stop(world_.site().reader, reader_);
}

void Groups::Kill() {
  world_.site().worker.Crash(worker_);
  world_.site().reader.Crash(reader_);
}

void Groups::StartWorker(std::vector<std::string> topics) {
  cluster_sim::ClientHost& host = world_.site().worker;
  worker_ = std::make_unique<client::ShareConsumer>(
      client::ShareOptions{.bootstrap = world_.plane().BrokerEndpoints(),
                           .group = kShareGroup,
                           .topics = std::move(topics),
                           .concurrency = 10},
      client::ShareConsumer::Callbacks{[this](const client::Job& job) { Work(job); },
                                       [this](const absl::Status& why) {
                                         world_.plane().WriteTrace("the worker fails: " +
                                                                   Describe(why));
                                       }},
      host.transport(), host.executor(), Random(world_.random().Next()));
}

void Groups::Work(const client::Job& job) {
  const int64_t number = std::stoll(job.record.headers(0).value());
  received_[kShareGroup].insert(number);
  world_.coverage().Count("jobs");
  const bool rejects = number % 10 == 0;
  world_.site().worker.executor().Post([=, this, id = job.id] {
    worker_->Acknowledge(id, rejects ? client::JobOutcome::Reject() : client::JobOutcome::Accept(),
                         [=, this](const absl::Status& result) {
                           if (result.ok() && rejects) model_.Rejected(number);
                         });
  });
}

void Groups::StartReader(std::vector<std::string> topics) {
  client::GroupConsumerOptions options;
  options.consumer.bootstrap = world_.plane().BrokerEndpoints();
  options.consumer.reset = client::ResetPolicy::kEarliest;
  options.group = kConsumerGroup;
  options.auto_commit_interval = Duration::Seconds(1);
  cluster_sim::ClientHost& host = world_.site().reader;
  reader_ = std::make_unique<client::GroupConsumer>(options, host.transport(), host.executor(),
                                                    Random(world_.random().Next()));
  host.executor().Post([this, topics] {
    reader_->Subscribe(topics);
    Poll();
  });
}

void Groups::Poll() {
  reader_->Poll(
      100, world_.now() + Duration::Seconds(1), [this](client::Consumer::PollResult parts) {
        world_.site().reader.executor().PostAfter(Duration::Milliseconds(parts.ok() ? 10 : 3'000),
                                                  [this] { Poll(); });
        if (!parts.ok())
          return world_.plane().WriteTrace("the reader fails: " + Describe(parts.status()));
        for (const client::PartitionRecords& part : *parts) {
          for (const RecordView& record : part.records)
            received_[kConsumerGroup].insert(std::stoll(std::string(*record.headers.at(0).value)));
          world_.coverage().Count("polled", part.records.size());
        }
      });
}

std::string Groups::FindUnread(const std::string& group) {
  for (const PartitionId& id : ApplicationPartitions(world_.image())) {
    for (const int64_t number : model_.Of(id).OwedTo(group)) {
      if (received_[group].contains(number)) continue;
      return absl::StrCat("record ", number, " of ",
                          world_.image().FindTopicIncludingDeleted(id.topic)->name, "-",
                          id.index.value());
    }
  }
  return "";
}

}  // namespace conclave::operator_sim
