#include "tests/simulation/cluster/share/queue_ledger.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/dead_letter_headers.h"

namespace conclave::cluster_sim {

namespace {

// Returns the values of the dead letters, by the records that their headers name.
std::multimap<QueueLedger::Key, std::string> ReadDeadLetters(Cluster& cluster) {
  const char* topic = QueueLedger::kDeadLetters;
  const broker::Replica& leader =
      *cluster.plane().FindReplica(cluster.LeaderOf(topic, 0), cluster.IdOf(topic, 0));
  std::multimap<QueueLedger::Key, std::string> letters;
  for (Offset next; next < leader.high_watermark();) {
    const log::LogRead batch =
        leader.log().Read(next, /*max_bytes=*/1, leader.high_watermark()).value();
    next = batch.next_offset;
    const absl::Status read = VisitRecords(batch.batches, [&](const RecordView& letter) {
      std::map<std::string_view, std::string> headers;
      for (const HeaderView& header : letter.headers)
        headers[header.key] = header.value.value_or("");
      const QueueLedger::Key key{headers[kDeadLetterTopicHeader],
                                 std::stoi(headers[kDeadLetterPartitionHeader]),
                                 std::stoll(headers[kDeadLetterOffsetHeader])};
      letters.emplace(key, letter.value.value_or(""));
    });
    if (!read.ok()) cluster.Break("a dead letter is malformed");
  }
  return letters;
}

}  // namespace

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

void QueueLedger::CheckFinal(const std::string& topic, int partition, int64_t counted) {
  const std::multimap<Key, std::string> dead = ReadDeadLetters(cluster_);
  Key key{topic, partition, -1};
  Require(Offset(counted) <= cluster_.CommittedEndOf(topic, partition),
          "the totals count a job twice", key);
  for (const std::optional<std::string>& value : cluster_.ReadAll(topic, partition)) {
    ++key.offset;
    // A replica may have deleted records that the present leader still has.
    if (!value ||
        Offset(key.offset) < cluster_.invariants().DeletedBelow(cluster_.IdOf(topic, partition)))
      continue;
    Require(--counted >= 0, "the totals lack a job", key);
    const Entry& entry = entries_[key];
    Require(entry.value.empty() || entry.value == value, "a job differs from its record", key);
    if (dead.contains(key)) {
      for (auto [letter, end] = dead.equal_range(key); letter != end; ++letter)
        Require(letter->second == value, "a dead letter differs from its record", key);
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
