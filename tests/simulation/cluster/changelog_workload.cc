#include "tests/simulation/cluster/changelog_workload.h"

#include <set>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {

ChangelogWorkload::ChangelogWorkload(Cluster& cluster, const Random& random, std::string topic)
    : cluster_(cluster),
      random_(random.Fork("records")),
      topic_(std::move(topic)),
      id_(cluster.IdOf(topic_, 0)),
      keys_(random_.Chance(0.3) ? 5 : 150) {
  client::ProducerOptions options;
  options.bootstrap = cluster.plane().BrokerEndpoints();
  options.delivery_timeout = Duration::Seconds(60);
  options.request_timeout = Duration::Seconds(2);
  options.compression = static_cast<Compression>(random_.Below(5));
  producer_ = std::make_unique<client::Producer>(options, cluster.transport(), cluster.executor(),
                                                 random.Fork("producer"));
}

void ChangelogWorkload::Start() {
  running_ = true;
  SendLater();
}

void ChangelogWorkload::SendLater() {
  cluster_.executor().PostAfter(Duration::Milliseconds(random_.Between(0, 150)), [this] {
    if (!running_) return;
    for (int64_t count = random_.Between(1, 4); count > 0; --count) SendOne();
    SendLater();
  });
}

void ChangelogWorkload::SendOne() {
  client::ProducerRecord record;
  record.topic = topic_;
  record.key = "key-" + std::to_string(random_.Below(keys_));
  if (random_.Chance(0.7)) record.value = std::to_string(++last_value_);
  const absl::Status taken =
      producer_->Send(record, [this, record](const client::Delivery& delivery) {
        --open_;
        if (!delivery.status.ok()) return;
        if (history().Contains(
                {delivery.offset, delivery.timestamp_ms, record.key, record.value, {}})) {
          return;
        }
        cluster_.Break(topic_ + ": acknowledged another record at " + ToString(delivery.offset));
      });
  if (taken.ok()) ++open_;
}

void ChangelogWorkload::Poll() {
  consumer_->Poll(50, MonotonicTime::Never(), [this](client::Consumer::PollResult result) {
    if (!result.ok()) return cluster_.Break("a poll failed: " + Describe(result.status()));
    for (const client::PartitionRecords& records : *result) {
      for (const RecordView& record : records.records) {
        consumed_.erase(std::string(*record.key));
        if (record.value) consumed_.emplace(*record.key, *record.value);
      }
    }
    cluster_.executor().Post([this] { Poll(); });
  });
}

std::string ChangelogWorkload::CheckFinal() {
  client::ConsumerOptions options;
  options.bootstrap = cluster_.plane().BrokerEndpoints();
  options.on_event = [this](const client::ConsumerEvent& event) {
    if (event.kind == client::ConsumerEvent::Kind::kHole)
      cluster_.Break("the consumer reported a hole");
  };
  consumer_ = std::make_unique<client::Consumer>(options, cluster_.transport(), cluster_.executor(),
                                                 random_.Fork("consumer"));
  const client::TopicPartition partition{topic_, PartitionIndex(0)};
  consumer_->Assign({{partition, client::StartAt::Earliest()}});
  Poll();
  const bool has_read = cluster_.RunUntil(Duration::Seconds(60), [&] {
    const auto& records = history().records();
    return records.empty() || consumer_->Position(partition) > records.rbegin()->first;
  });
  if (!has_read) return "a new consumer has not read the compacted topic to its end";
  Table expected;
  std::set<std::string> values;
  for (const auto& [offset, record] : history().records()) {
    expected.erase(record.key);
    if (!record.value) continue;
    if (!values.insert(*record.value).second) return "stored twice: value " + *record.value;
    // Retention may have deleted the record before or after the consumer read it.
    if (offset >= history().log_start() || consumed_.contains(record.key)) {
      expected.emplace(record.key, *record.value);
    }
  }
  return consumed_ == expected ? "" : "a new consumer found other values than the latest ones";
}

}  // namespace conclave::cluster_sim
