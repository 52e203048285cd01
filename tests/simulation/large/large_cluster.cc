#include "tests/simulation/large/large_cluster.h"

#include <algorithm>

#include "broker/partition/replica/replica.h"
#include "common/base/error/error.h"

namespace conclave::large_sim {
namespace {

using control_sim::ControlPlane;

constexpr int kRacks = 3;
constexpr int kFirstBroker = ControlPlane::kControllers;
constexpr int kPartitionsPerRequest = 10'000;
constexpr Duration kStepLimit = Duration::Seconds(300);

std::string TopicName(int topic) { return "topic-" + std::to_string(topic); }

// The other simulations use tiny buffers and snapshots. This one is closer to the defaults.
ControlPlane::Options ClusterOptions(int brokers) {
  return {.brokers = brokers,
          .racks = kRacks,
          .balance = {},
          .disks = {.max = Duration::Milliseconds(1)},
          .leader_balance_interval = Duration::Seconds(300),
          .tail_bytes = 32 << 20,
          .journal_file_bytes = 256 << 10,
          .snapshot_bytes = 4 << 20,
          .retained_entries = 1'000};
}

client::ProducerOptions ProducerOptionsFor(const ControlPlane& plane) {
  client::ProducerOptions options;
  options.bootstrap = plane.BrokerEndpoints();
  options.buffer_bytes = size_t{1} << 30;
  return options;
}

}  // namespace

LargeCluster::LargeCluster(const Size& size)
    : size_(size),
      plane_(random_, ClusterOptions(size.brokers)),
      producer_(ProducerOptionsFor(plane_), *transport_, executor_, random_.Fork("producer")),
      sent_(static_cast<size_t>(size.topics)) {}

void LargeCluster::CreateTopics() {
  if (!Await("the start of the brokers", [this] { return IsServing(); })) return;
  const int per_request = kPartitionsPerRequest / size_.partitions_per_topic;
  for (int next = 0; next < size_.topics;) {
    v1::CreateTopicsRequest request;
    while (next < size_.topics && request.topics_size() < per_request) {
      v1::NewTopic& topic = *request.add_topics();
      topic.set_name(TopicName(next++));
      topic.set_partitions(size_.partitions_per_topic);
      topic.set_replication_factor(kRacks);
    }
    ++open_requests_;
    plane_.admin_client().CreateTopics(request, [this](const auto& response) {
      --open_requests_;
      if (!response.ok()) return plane_.Break(Describe(response.status()));
      for (const auto& topic : response->topics()) {
        if (topic.error().code() != v1::NONE) plane_.Break(topic.error().message());
      }
    });
    if (!Await("the creation of topics", [this] { return open_requests_ == 0; })) return;
  }
  FinishStep();
}

void LargeCluster::Write() {
  for (int topic = 0; topic < size_.topics; ++topic) SendTo(topic);
  FinishStep();
}

void LargeCluster::StayIdle(Duration duration) {
  if (violation().empty()) plane_.scheduler().RunFor(duration);
}

void LargeCluster::LoseRack() {
  if (!violation().empty()) return;
  for (int node = kFirstBroker; node < plane_.nodes(); node += kRacks) plane_.Crash(node);
  Write();
}

void LargeCluster::RestoreRack() {
  if (!violation().empty()) return;
  for (int node = kFirstBroker; node < plane_.nodes(); node += kRacks) plane_.Start(node);
  Await("the return of the rack", [this] { return IsInSync(); });
  FinishStep();
}

void LargeCluster::RestartBrokers(int count, const std::function<void(int)>& on_restarted) {
  for (int node = kFirstBroker; node < kFirstBroker + count && violation().empty(); ++node) {
    const std::string name = ControlPlane::NameOf(node);
    SendTo(node % size_.topics);
    plane_.StopBroker(node);
    if (!Await("the stop of " + name, [&] { return !plane_.IsUp(node); })) return;
    plane_.Start(node);
    if (!Await("the return of " + name, [this] { return IsInSync(); })) return;
    on_restarted(node - kFirstBroker + 1);
  }
  FinishStep();
}

bool LargeCluster::Await(const std::string& what, const std::function<bool()>& done) {
  const MonotonicTime until = scheduler().now() + kStepLimit;
  while (violation().empty() && !done()) {
    if (scheduler().now() >= until) plane_.Break(what + " takes too long");
    plane_.scheduler().RunFor(Duration::Milliseconds(100));
  }
  return violation().empty();
}

void LargeCluster::SendTo(int topic) {
  const Offset expected(sent_[static_cast<size_t>(topic)]++);
  client::ProducerRecord record;
  record.topic = TopicName(topic);
  record.value = "value";
  for (int i = 0; i < size_.partitions_per_topic; ++i) {
    record.partition = PartitionIndex(i);
    ++open_requests_;
    const absl::Status accepted =
        producer_.Send(record, [this, expected](const client::Delivery& delivery) {
          --open_requests_;
          if (!delivery.status.ok()) return plane_.Break(Describe(delivery.status));
          if (delivery.offset != expected)
            plane_.Break("a record is lost or doubled in " + ToString(delivery.partition));
        });
    if (!accepted.ok()) plane_.Break(Describe(accepted));
  }
}

bool LargeCluster::IsServing() const {
  for (int node = kFirstBroker; node < plane_.nodes(); ++node) {
    if (!plane_.IsServing(node)) return false;
  }
  return plane_.Active() >= 0;
}

bool LargeCluster::IsInSync() const {
  if (!IsServing()) return false;
  return std::ranges::all_of(
      plane_.ImageOf(plane_.Active()).topics_including_deleted(), [](const auto& topic) {
        return std::ranges::all_of(topic.second->partitions, [](const Partition& partition) {
          return partition.isr.size() == partition.replicas.size();
        });
      });
}

bool LargeCluster::HasAllRecords() {
  if (open_requests_ > 0 || plane_.Active() < 0) return false;
  for (int number = 0; number < size_.topics; ++number) {
    const Topic& topic = *plane_.ImageOf(plane_.Active()).FindTopic(TopicName(number));
    const Offset end(sent_[static_cast<size_t>(number)]);
    for (int i = 0; i < size_.partitions_per_topic; ++i) {
      for (const PartitionReplica& member : topic.partitions[static_cast<size_t>(i)].replicas) {
        if (!plane_.IsUp(member.broker.value())) continue;
        const broker::Replica* replica =
            plane_.FindReplica(member.broker.value(), {topic.id, PartitionIndex(i)});
        if (replica == nullptr || replica->high_watermark() != end) return false;
      }
    }
  }
  return true;
}

void LargeCluster::FinishStep() {
  if (Await("the replication of all records", [this] { return HasAllRecords(); }))
    plane_.CheckAll();
}

}  // namespace conclave::large_sim
