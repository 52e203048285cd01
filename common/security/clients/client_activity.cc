#include "common/security/clients/client_activity.h"

#include <algorithm>

namespace conclave::security {
namespace {

// No topic has a longer name.
constexpr size_t kMaxTopicKeyBytes = 249;

void AddTopicBytes(ClientActivity::TopicBytes bytes, ClientActivity::TopicBytes& sum) {
  sum.produced += bytes.produced;
  sum.fetched += bytes.fetched;
}

}  // namespace

Duration ClientActivity::WindowAt(MonotonicTime now) {
  return kPeriod + Duration::Nanoseconds(now.nanoseconds() % kPeriod.nanoseconds());
}

void ClientActivity::AdvanceTo(MonotonicTime now) {
  const int64_t period = now.nanoseconds() / kPeriod.nanoseconds();
  if (period <= period_) return;
  const bool is_next = period == period_ + 1;
  period_ = period;
  previous_ = is_next ? current_ : ClientCounts();
  current_ = {};
  for (Topic& topic : topics_) {
    topic.previous = is_next ? topic.current : TopicBytes();
    topic.current = {};
    topic.weight /= 2;
  }
}

void ClientActivity::MarkActive(MonotonicTime now) {
  AdvanceTo(now);
  last_active_ = std::max(last_active_, now);
}

void ClientActivity::Add(const ClientCounts& counts) {
  current_ += counts;
  total_ += counts;
}

void ClientActivity::AddTopic(std::string_view name, std::string_view id, TopicBytes bytes) {
  const std::string_view key = name.empty() ? id : name;
  if (key.size() > kMaxTopicKeyBytes) return;
  Topic& topic = FindOrAddTopic(key, /*is_id=*/name.empty());
  AddTopicBytes(bytes, topic.current);
  topic.weight += bytes.produced + bytes.fetched;
}

ClientActivity::Topic& ClientActivity::FindOrAddTopic(std::string_view key, bool is_id) {
  for (Topic& topic : topics_) {
    if (topic.is_id == is_id && topic.key == key) return topic;
  }
  if (topics_.size() < kMaxTopics) return topics_.emplace_back(Topic{std::string(key), is_id});
  Topic& lightest = *std::ranges::min_element(topics_, {}, &Topic::weight);
  // The assignment reuses the memory of the old key.
  lightest.key = key;
  lightest.is_id = is_id;
  lightest.current = lightest.previous = {};
  return lightest;
}

void ClientActivity::Merge(const ClientActivity& other) {
  period_ = std::max(period_, other.period_);
  last_active_ = std::max(last_active_, other.last_active_);
  current_ += other.current_;
  previous_ += other.previous_;
  total_ += other.total_;
  for (const Topic& added : other.topics_) {
    Topic& topic = FindOrAddTopic(added.key, added.is_id);
    AddTopicBytes(added.current, topic.current);
    AddTopicBytes(added.previous, topic.previous);
    topic.weight += added.weight;
  }
}

ClientCounts ClientActivity::Recent() const {
  ClientCounts sum = previous_;
  return sum += current_;
}

}  // namespace conclave::security
