#include "tests/simulation/cluster/producer_workload.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {

namespace {

// The value of a record shows which producer sent it.
constexpr uint64_t kValuesOfOne = 1'000'000'000;

}  // namespace

ProducerWorkload::ProducerWorkload(Cluster& cluster, const Random& random, Recorder& recorder,
                                   std::string topic, int partitions, int number)
    : cluster_(cluster),
      recorder_(recorder),
      random_(random.Fork("values")),
      topic_(std::move(topic)),
      partitions_(partitions),
      number_(static_cast<uint64_t>(number)),
      host_(cluster.scheduler(), cluster.plane().network(), "producer-" + std::to_string(number)),
      acknowledged_sent_at_(static_cast<size_t>(partitions)) {
  client::ProducerOptions options;
  options.bootstrap = cluster.plane().BrokerEndpoints();
  options.delivery_timeout =
      Duration::Seconds(random_.Chance(0.3) ? 5 : 60);  // The short timeout expires in most faults.
  options.request_timeout = Duration::Seconds(random_.Chance(0.3) ? 2 : 10);
  options.compression = random_.Chance(0.5) ? Compression::kLz4 : Compression::kNone;
  producer_ = std::make_unique<client::Producer>(options, host_.transport(), host_.executor(),
                                                 random.Fork("producer"));
}

ProducerWorkload::~ProducerWorkload() { host_.executor().Stop(); }

void ProducerWorkload::Pause(Duration how_long) {
  host_.executor().Pause();
  cluster_.scheduler().After(how_long, [this] { host_.executor().Resume(); });
}

void ProducerWorkload::Start(Duration mean_pause) {
  mean_pause_ = mean_pause;
  running_ = true;
  Next();
}

void ProducerWorkload::Next() {
  const Duration pause = Duration::Nanoseconds(random_.Between(0, 2 * mean_pause_.nanoseconds()));
  host_.executor().PostAfter(pause, [this] {
    if (!running_) return;
    const int64_t burst = random_.Chance(0.1) ? random_.Between(2, 20) : 1;
    for (int64_t i = 0; i < burst; ++i) SendOne();
    Next();
  });
}

void ProducerWorkload::SendOne() {
  const uint64_t value = number_ * kValuesOfOne + ++last_value_;
  client::ProducerRecord record;
  record.topic = topic_;
  record.partition =
      PartitionIndex(static_cast<int32_t>(random_.Below(static_cast<uint64_t>(partitions_))));
  record.value = std::to_string(value);
  auto send = recorder_.Begin<history::Send>(host_.name());
  send.key = recorder_.KeyOf(topic_, record.partition->value());
  send.value = *record.value;
  const size_t place = recorder_.Add(std::move(send));
  ++open_;
  ++counters_.sent;
  const MonotonicTime now = cluster_.scheduler().now();
  const absl::Status taken = producer_->Send(
      record,
      [this, place, now](const client::Delivery& delivery) { Delivered(place, now, delivery); });
  if (!taken.ok()) Delivered(place, now, {.status = taken, .partition = {}});
}

bool ProducerWorkload::HasProgressSince(MonotonicTime since) const {
  return std::ranges::min(acknowledged_sent_at_) >= since;
}

void ProducerWorkload::Delivered(size_t send, MonotonicTime sent_at,
                                 const client::Delivery& delivery) {
  --open_;
  history::Send& sent = recorder_.At<history::Send>(send);
  sent.complete = recorder_.Now();
  if (!delivery.status.ok()) last_failure_ = delivery.status;
  if (delivery.status.ok()) {
    ++counters_.acknowledged;
    acknowledged_sent_at_[static_cast<size_t>(delivery.partition.partition.value())] = sent_at;
    counters_.duplicates += delivery.duplicate;
    sent.outcome = history::Outcome::kOk;
    sent.offset = delivery.offset.value();
    cluster_.Acknowledged(topic_, delivery.partition.partition.value(), delivery.offset);
  } else if (delivery.outcome_unknown()) {
    ++counters_.unknown;
  } else {
    ++counters_.refused;
    sent.outcome = history::Outcome::kFail;
  }
}

}  // namespace conclave::cluster_sim
