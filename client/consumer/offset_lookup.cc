#include "client/consumer/offset_lookup.h"

#include <algorithm>
#include <map>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::client {
namespace {

constexpr Duration kLookupAttemptTimeout = Duration::Seconds(5);
// How long the lookup waits for another replica to become leader if the leader's disk fails.
constexpr Duration kDamagePatience = Duration::Seconds(30);

}  // namespace

OffsetLookup::OffsetLookup(MetadataCache& metadata, Transport& transport, Executor& executor,
                           const Random& random, bool read_committed)
    : read_committed_(read_committed),
      metadata_(metadata),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("offset lookup")) {}

OffsetLookup::~OffsetLookup() { executor_.Cancel(timer_); }

void OffsetLookup::Ask(OffsetQuery query, MonotonicTime deadline, Done done) {
  pending_.push_back({std::move(query), executor_.clock().Now(), deadline, std::move(done), false,
                      MonotonicTime(), Backoff(Duration::Milliseconds(50), Duration::Seconds(1)),
                      absl::OkStatus()});
  Wake();
}

void OffsetLookup::Wake() {
  if (pending_.empty() || std::exchange(step_posted_, true)) return;
  executor_.Post(lifetime_.Guard([this] {
    step_posted_ = false;
    Step();
  }));
}

void OffsetLookup::CheckMetadata(Pending& pending) {
  const TopicPartition& partition = pending.query.partition;
  if (metadata_.LeaderOf(partition)) return;
  const MetadataCache::Topic* topic = metadata_.Find(partition.topic);
  if (const auto denial = metadata_.DenialOf(partition.topic)) {
    if (denial->asked_at >= pending.began_at) pending.last_error = denial->error;
  } else if (topic != nullptr && !topic->status.ok()) {
    pending.last_error = topic->status;
  }
}

bool OffsetLookup::IsFinal(const Pending& pending, MonotonicTime now) {
  if (pending.last_error.ok()) return false;
  if (!IsRetriable(pending.last_error)) return true;
  return pending.damaged_since && now >= *pending.damaged_since + kDamagePatience;
}

void OffsetLookup::Step() {
  const MonotonicTime now = executor_.clock().Now();
  struct Group {
    v1::ListOffsetsRequest request;
    std::vector<Entry> entries;
  };
  std::map<std::string, Group> groups;
  MonotonicTime wake = MonotonicTime::Never();
  for (auto it = pending_.begin(); it != pending_.end();) {
    const Entry entry = it++;
    if (entry->asking) continue;
    metadata_.Watch(entry->query.partition.topic);
    const MetadataCache::Topic* topic = metadata_.Find(entry->query.partition.topic);
    CheckMetadata(*entry);
    if (entry->deadline <= now || IsFinal(*entry, now)) {
      const absl::Status why =
          entry->last_error.ok()
              ? MakeError(v1::REQUEST_TIMED_OUT, "the leader of ", ToString(entry->query.partition),
                          " was not found or did not return its offsets before the deadline")
              : entry->last_error;
      Finish(entry, why);
      continue;
    }
    wake = std::min(wake, entry->deadline);
    if (entry->not_before > now) {
      wake = std::min(wake, entry->not_before);
      continue;
    }
    const auto leader = metadata_.LeaderOf(entry->query.partition);
    if (!leader) {
      metadata_.Refresh();
      continue;
    }
    Group& group = groups[leader->endpoint];
    v1::ListOffsetsPartition* asked = group.request.add_partitions();
    asked->set_topic(entry->query.partition.topic);
    if (!topic->id.IsNone()) asked->set_topic_id(topic->id.ToBytes());
    asked->set_partition(entry->query.partition.partition.value());
    asked->set_spec(entry->query.spec);
    asked->set_timestamp_ms(entry->query.timestamp_ms);
    asked->set_leader_epoch(leader->epoch.value());
    entry->asking = true;
    group.entries.push_back(entry);
  }
  for (auto& [endpoint, group] : groups) {
    group.request.set_read_committed(read_committed_);
    CallMethod(
        transport_, endpoint, fetch_methods::kListOffsets, group.request,
        {.deadline = now + kLookupAttemptTimeout, .node = NodeLabel(metadata_.BrokerAt(endpoint))},
        executor_,
        lifetime_.Guard([this, asked = endpoint, entries = std::move(group.entries)](
                            absl::StatusOr<v1::ListOffsetsResponse> answer) {
          if (!answer.ok()) metadata_.Failed(asked);
          Answered(entries, std::move(answer));
        }));
  }
  executor_.Cancel(timer_);
  if (wake != MonotonicTime::Never()) {
    timer_ = executor_.PostAt(wake, lifetime_.Guard([this] { Step(); }));
  }
}

void OffsetLookup::Answered(const std::vector<Entry>& entries,
                            absl::StatusOr<v1::ListOffsetsResponse> answer) {
  for (size_t i = 0; i < entries.size(); ++i) {
    const Entry entry = entries[i];
    entry->asking = false;
    if (!answer.ok()) {
      HandleError(entry, answer.status());
      continue;
    }
    if (static_cast<int>(i) >= answer->partitions_size()) {
      HandleError(entry,
                  MakeError(v1::NETWORK_EXCEPTION, "the leader's answer lacks this partition"));
      continue;
    }
    const v1::ListOffsetsResult& result = answer->partitions(static_cast<int>(i));
    if (result.error().code() != v1::NONE) {
      HandleError(entry, StatusFromError(result.error()));
      continue;
    }
    Finish(entry,
           OffsetAnswer{Offset(result.offset()), result.timestamp_ms(),
                        Offset(result.log_start_offset()), Offset(result.high_watermark()),
                        Offset(result.log_end_offset()), LeaderEpoch(result.leader_epoch())});
  }
  Wake();
}

void OffsetLookup::HandleError(Entry entry, const absl::Status& status) {
  entry->last_error = status;
  if (ErrorCodeOf(status) != v1::STORAGE_ERROR) {
    entry->damaged_since.reset();
  } else if (!entry->damaged_since) {
    entry->damaged_since = executor_.clock().Now();
  }
  if (metadata_.Learn(entry->query.partition, ErrorFromStatus(status).hint())) return;
  metadata_.Refresh();
  entry->not_before = executor_.clock().Now() + entry->pause.Next(random_);
}

void OffsetLookup::Finish(Entry entry, absl::StatusOr<OffsetAnswer> answer) {
  // The entry is removed before the callback runs, because the callback may call Ask().
  Done done = std::move(entry->done);
  pending_.erase(entry);
  done(std::move(answer));
}

}  // namespace conclave::client
