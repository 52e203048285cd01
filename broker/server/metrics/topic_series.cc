#include "broker/server/metrics/topic_series.h"

#include <utility>

namespace conclave::broker {
namespace {

// A counter starts at 0 again if its topic was deleted and created again.
double Increase(double before, double now) { return now >= before ? now - before : now; }

}  // namespace

TopicSeries::ByTopic TopicSeries::Update(ByTopic topics) {
  ByTopic series;
  if (other_) other_->log_bytes = 0;
  for (const auto& [topic, now] : topics) {
    if (series.size() < max_topics_) {
      series.emplace_hint(series.end(), topic, now);
      continue;
    }
    if (!other_) other_ = Values();
    const Values& before = previous_[topic];
    other_->log_bytes += now.log_bytes;
    other_->received_bytes += Increase(before.received_bytes, now.received_bytes);
    other_->received_records += Increase(before.received_records, now.received_records);
    other_->sent_bytes += Increase(before.sent_bytes, now.sent_bytes);
  }
  if (other_) series["(other)"] = *other_;
  previous_ = std::move(topics);
  return series;
}

}  // namespace conclave::broker
