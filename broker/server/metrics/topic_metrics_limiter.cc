#include "broker/server/metrics/topic_metrics_limiter.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {
namespace {

constexpr int kUpdatesAfterTraffic = 100;

// A counter starts at 0 again if its topic was deleted and created again.
double Increase(double before, double now) { return now >= before ? now - before : now; }

}  // namespace

void TopicMetricsLimiter::NoteTraffic(const ByTopic& topics) {
  for (auto& [topic, updates] : active_) --updates;
  std::erase_if(active_, [&](const auto& entry) {
    return entry.second == 0 || !topics.contains(entry.first);
  });
  for (const auto& [topic, now] : topics) {
    const Values& before = previous_[topic];
    if (now.received_bytes != before.received_bytes || now.sent_bytes != before.sent_bytes)
      active_[topic] = kUpdatesAfterTraffic;
  }
}

TopicMetricsLimiter::ByTopic TopicMetricsLimiter::Update(ByTopic topics) {
  NoteTraffic(topics);
  size_t room_for_idle = max_topics_ - std::min(max_topics_, active_.size());
  ByTopic series;
  if (other_) other_->log_bytes = 0;
  for (const auto& [topic, now] : topics) {
    const bool is_idle = !active_.contains(topic);
    if (series.size() < max_topics_ && (!is_idle || room_for_idle > 0)) {
      if (is_idle) --room_for_idle;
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
