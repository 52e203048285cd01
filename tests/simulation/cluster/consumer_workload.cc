#include "tests/simulation/cluster/consumer_workload.h"

#include <iterator>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

ConsumerWorkload::ConsumerWorkload(Cluster& cluster, const Random& random, Recorder& recorder,
                                   std::string topic, int partitions, std::string process)
    : cluster_(cluster),
      recorder_(recorder),
      process_(std::move(process)),
      topic_(std::move(topic)),
      topic_id_(cluster.IdOf(topic_, 0).topic),
      partitions_(partitions),
      next_(static_cast<size_t>(partitions)) {
  client::ConsumerOptions options;
  options.bootstrap = cluster.plane().BrokerEndpoints();
  options.reset = client::ResetPolicy::kEarliest;
  if (cluster.plane().options().racks > 0) options.rack = ControlPlane::RackName(0);
  options.on_event = [this](const client::ConsumerEvent& event) {
    if (event.kind == client::ConsumerEvent::Kind::kTrouble) return;
    if (event.kind == client::ConsumerEvent::Kind::kSkipped) return Skip(event);
    cluster_.Break("the consumer reported a reset, a gap or a malformed batch: " +
                   Describe(event.status));
  };
  consumer_ = std::make_unique<client::Consumer>(options, cluster.transport(), cluster.executor(),
                                                 random.Fork("consumer"));
}

void ConsumerWorkload::Start() {
  cluster_.executor().Post([this] {
    std::vector<client::Consumer::Assignment> all;
    for (int i = 0; i < partitions_; ++i) {
      all.push_back({{topic_, PartitionIndex(i)}, client::StartAt::At(Offset(0))});
      auto position = recorder_.Completed<history::Position>(process_, recorder_.Now());
      position.key = recorder_.KeyOf(topic_, i);
      position.from = 0;
      recorder_.Add(std::move(position));
    }
    consumer_->Assign(all);
    Poll();
  });
}

void ConsumerWorkload::Poll() {
  const history::Time invoke = recorder_.Now();
  consumer_->Poll(100, cluster_.scheduler().now() + Duration::Seconds(1),
                  [this, invoke](client::Consumer::PollResult result) {
                    if (!result.ok()) {
                      return cluster_.Break("a poll failed: " + Describe(result.status()));
                    }
                    for (const client::PartitionRecords& records : *result) Take(records, invoke);
                    cluster_.executor().Post([this] { Poll(); });
                  });
}

void ConsumerWorkload::Skip(const client::ConsumerEvent& event) {
  int64_t& next = next_[static_cast<size_t>(event.partition.partition.value())];
  if (event.from != Offset(next)) {
    return cluster_.Break("the consumer is at offset " + std::to_string(next) +
                          ", but reports: " + Describe(event.status));
  }
  recorder_.SkippedTo(process_, {topic_id_, event.partition.partition}, event.to);
  next = event.to.value();
  ++skips_;
}

void ConsumerWorkload::Take(const client::PartitionRecords& records, history::Time invoke) {
  int64_t& next = next_[static_cast<size_t>(records.partition.partition.value())];
  recorder_.Polled(process_, records, invoke);
  for (const RecordView& record : records.records) {
    if (record.offset != Offset(next)) {
      return cluster_.Break("polled offset " + ToString(record.offset) + " of partition " +
                            ToString(records.partition.partition) + " after " +
                            std::to_string(next) + " records");
    }
    if (!cluster_.IsCommitted({topic_id_, records.partition.partition}, record.offset))
      return cluster_.Break("polled offset " + ToString(record.offset) + " before its commit");
    ++next;
    ++polled_;
  }
}

bool ConsumerWorkload::IsAtEnd() {
  for (int i = 0; i < partitions_; ++i) {
    const auto end = cluster_.EndOf(topic_, i);
    if (!end || end->value() > next_[static_cast<size_t>(i)]) return false;
  }
  return true;
}

}  // namespace conclave::cluster_sim
