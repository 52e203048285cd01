#include "tests/simulation/cluster/queues/queue_ledger.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"

namespace conclave::cluster_sim {

void QueueLedger::Require(bool holds, const char* violation, const Key& key) {
  if (!holds)
    cluster_.Break(
        absl::StrCat(violation, ": offset ", key.offset, " of ", key.topic, "-", key.partition));
}

void QueueLedger::Delivered(const Key& key, const std::string& value, int32_t count,
                            MonotonicTime asked_at) {
  const auto [entry, is_new] = entries_.try_emplace(key);
  if (is_new) entry->second.value = value;
  Require(entry->second.value == value, "a job has changed its value", key);
  Require(asked_at <= entry->second.finished_at, "a confirmed record is delivered again", key);
  Require(count >= 1 && count <= kDeliveryLimit, "a delivery count is outside of the limit", key);
  coverage_.Count(is_new ? "jobs delivered" : "jobs delivered again");
}

v1::AcknowledgeType QueueLedger::Decide(const Key& key, Random& random) {
  if (key.offset % 41 == 7 || random.Chance(0.05)) return v1::ACKNOWLEDGE_TYPE_RELEASE;
  if (random.Chance(0.02)) return v1::ACKNOWLEDGE_TYPE_REJECT;
  entries_.at(key).was_accepted = true;
  return v1::ACKNOWLEDGE_TYPE_ACCEPT;
}

void QueueLedger::Confirmed(const Key& key, v1::AcknowledgeType type, bool is_kafka) {
  if (type == v1::ACKNOWLEDGE_TYPE_RELEASE) return;
  coverage_.Count(is_kafka ? "jobs finished by Kafka members" : "jobs finished by workers");
  Entry& entry = entries_.at(key);
  entry.finished_at = std::min(entry.finished_at, cluster_.scheduler().now());
  if (!is_kafka)
    Require(!std::exchange(entry.confirmed, type),
            "a confirmed record is delivered again, and finished twice", key);
}

void QueueLedger::CheckFinal(const std::string& topic, int partition) {
  const auto letters = cluster_.ReadAll(kDeadLetters, 0);
  const std::set<std::optional<std::string>> dead(letters.begin(), letters.end());
  Key key{topic, partition, -1};
  for (const std::optional<std::string>& value : cluster_.ReadAll(topic, partition)) {
    ++key.offset;
    // A replica may have deleted records that the present leader still has.
    if (!value ||
        Offset(key.offset) < cluster_.invariants().DeletedBelow(cluster_.IdOf(topic, partition)))
      continue;
    const Entry& entry = entries_[key];
    Require(entry.value.empty() || entry.value == value, "a job differs from its record", key);
    if (dead.contains(value)) {
      coverage_.Count("dead letters");
      Require(entry.confirmed != v1::ACKNOWLEDGE_TYPE_ACCEPT,
              "an accepted record has a dead letter", key);
    } else {
      Require(entry.was_accepted && entry.confirmed != v1::ACKNOWLEDGE_TYPE_REJECT,
              "a job is neither accepted nor a dead letter", key);
    }
  }
}

std::vector<QueueLedger::Key> QueueLedger::DeliveredIn(const std::string& topic) const {
  std::vector<Key> keys;
  for (const auto& [key, entry] : entries_) {
    if (key.topic == topic) keys.push_back(key);
  }
  return keys;
}

}  // namespace conclave::cluster_sim
