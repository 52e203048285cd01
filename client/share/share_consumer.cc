#include "client/share/share_consumer.h"

#include <glog/logging.h>

#include <cstdint>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"
#include "common/network/rpc/failover_caller.h"

namespace conclave::client {
namespace {

// A leader that is cut off sends no error, so only the metadata shows its successor.
constexpr Duration kShareMetadataAge = Duration::Seconds(5);
constexpr Duration kLedgerTick = Duration::Milliseconds(100);
// Acknowledgements wait this long for others while the member has enough jobs.
constexpr Duration kAcknowledgementLinger = Duration::Milliseconds(2);
// A broker may need a moment to learn of a new topic.
constexpr Duration kNewTopicPatience = Duration::Seconds(1);
constexpr Duration kTroublePatience = Duration::Seconds(5);
constexpr Duration kTroubleWarningInterval = Duration::Seconds(60);

}  // namespace

ShareConsumer::ShareConsumer(ShareOptions options, Callbacks callbacks, Transport& transport,
                             Executor& executor, const Random& random)
    : options_(std::move(options)),
      callbacks_(std::move(callbacks)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("share consumer")),
      join_deadline_(executor.clock().Now() + options_.timeout),
      metadata_({.bootstrap = options_.bootstrap, .max_age = kShareMetadataAge}, transport,
                executor, random_,
                [this] {
                  needs_placement_ = true;
                  Wake();
                }),
      membership_(options_, transport, executor, random_.Fork("membership"),
                  [this](const absl::Status& status) { HandleMembership(status); }),
      jobs_(options_) {
  if (const absl::Status checked = CheckOptions(options_); !checked.ok()) {
    Fail(checked);
    return;
  }
  for (const std::string& topic : options_.topics) metadata_.Watch(topic);
  membership_.Join();
}

ShareConsumer::~ShareConsumer() { executor_.Cancel(timer_); }

void ShareConsumer::Acknowledge(JobId id, JobOutcome outcome, AcknowledgementDone done) {
  executor_.CheckCurrent();
  if (!jobs_.Finish(id, outcome, executor_.clock().Now()) || close_deadline_) {
    output_.results.emplace_back(
        std::move(done),
        MakeError(v1::INVALID_REQUEST, "acknowledge each job once, and before Close()"));
  } else if (SessionLedger* ledger = LedgerOf(id)) {
    ledger->Acknowledge(id, outcome, executor_.clock().Now() + options_.timeout, std::move(done));
  } else {
    output_.results.emplace_back(std::move(done), SessionLedger::LockLost());
  }
  Wake();
}

void ShareConsumer::Drain() {
  executor_.CheckCurrent();
  jobs_.Drain();
  Wake();
}

void ShareConsumer::Close(absl::AnyInvocable<void(absl::Status)> done) {
  Drain();
  if (close_deadline_) {
    output_.results.emplace_back(std::move(done),
                                 MakeError(v1::INVALID_REQUEST, "Close() was called before"));
    return;
  }
  close_deadline_ = executor_.clock().Now() + options_.timeout;
  closed_ = std::move(done);
}

void ShareConsumer::Wake() {
  if (std::exchange(is_serve_posted_, true)) return;
  executor_.Post(lifetime_.Guard([this] {
    is_serve_posted_ = false;
    Serve();
  }));
}

void ShareConsumer::WakeAt(MonotonicTime when) {
  if (when >= timer_at_) return;
  executor_.Cancel(timer_);
  timer_at_ = when;
  timer_ = executor_.PostAt(when, lifetime_.Guard([this] {
    timer_at_ = MonotonicTime::Never();
    Serve();
  }));
}

void ShareConsumer::Serve() {
  const MonotonicTime now = executor_.clock().Now();
  if (membership_.has_joined() && std::exchange(needs_placement_, false)) PlacePartitions();
  MoveLocks();
  const bool is_out_of_time = close_deadline_ && now >= *close_deadline_;
  if (now >= tick_at_ || is_out_of_time) {
    tick_at_ = now + kLedgerTick;
    for (const auto& [leader, connection] : connections_) connection->ledger().Tick(now);
  }
  HandleOutput(now);
  while (std::optional<Job> job = jobs_.Start(now))
    StartJob(*std::move(job), /*is_announced=*/false);
  for (const Job& job : jobs_.TakeSurplus(now)) GiveBack(job);
  Flush(now);
  if (closed_) ContinueClosing(now);
  WakeAt(jobs_.NextDeadline(now));
}

void ShareConsumer::PlacePartitions() {
  std::map<BrokerId, SessionLedger::Partitions> placed;
  for (const std::string& name : options_.topics) {
    CheckTopic(name);
    const MetadataCache::Topic* topic = metadata_.Find(name);
    for (size_t i = 0; topic != nullptr && i < topic->partitions.size(); ++i) {
      const SessionLedger::PartitionKey key{topic->id, PartitionIndex(static_cast<int32_t>(i))};
      if (const auto leader = metadata_.LeaderOf({name, key.second})) {
        if (!close_deadline_) ConnectionTo(leader->broker).SetEndpoint(leader->endpoint);
        placed[leader->broker][key] = name;
        continue;
      }
      // The locks at the last leader may still exist.
      for (const auto& [leader, connection] : connections_) {
        if (connection->ledger().Reads(key)) placed[leader][key] = name;
      }
      if (!close_deadline_) metadata_.Refresh();
    }
  }
  for (const auto& [leader, connection] : connections_)
    connection->ledger().SetPartitions(placed[leader]);
}

void ShareConsumer::CheckTopic(const std::string& name) {
  if (const auto denial = metadata_.DenialOf(name)) return Fail(denial->error);
  const MetadataCache::Topic* topic = metadata_.Find(name);
  if (topic == nullptr || topic->status.ok()) {
    missing_topics_.erase(name);
  } else if (!topic->unknown_since) {
    IsRetriable(topic->status) ? WarnIfLasting(topic->status) : Fail(topic->status);
  } else if (metadata_.refreshed_at() < *topic->unknown_since + kNewTopicPatience) {
    metadata_.Refresh();
  } else if (missing_topics_.insert(name).second) {
    LOG(WARNING) << "topic \"" << name
                 << "\" does not exist, and the worker waits for it; check its name, or "
                    "create it with 'conclave topic create'";
  }
}

ShareConnection& ShareConsumer::ConnectionTo(BrokerId leader) {
  std::unique_ptr<ShareConnection>& connection = connections_[leader];
  if (connection != nullptr) return *connection;
  v1::ShareSessionOptions session;
  session.set_group(options_.group);
  session.set_member_id(member_id());
  session.set_is_worker(true);
  session.set_starts_at_earliest(options_.starts_at_earliest);
  const auto changed = [this, leader](const absl::Status& status) {
    Wake();
    if (status.ok()) return;
    metadata_.Failed(connections_.at(leader)->endpoint());
    HandleLeaderError(status);
  };
  connection = std::make_unique<ShareConnection>(leader, std::move(session), output_, transport_,
                                                 executor_, Random(random_.Next()), changed);
  return *connection;
}

SessionLedger* ShareConsumer::LedgerOf(JobId id) {
  for (const auto& [leader, connection] : connections_) {
    if (connection->ledger().Holds(id)) return &connection->ledger();
  }
  return nullptr;
}

void ShareConsumer::MoveLocks() {
  const auto find = [this](const SessionLedger::PartitionKey& partition) -> SessionLedger* {
    for (const auto& [leader, connection] : connections_) {
      if (connection->ledger().Reads(partition)) return &connection->ledger();
    }
    return nullptr;
  };
  for (const auto& [leader, connection] : connections_) connection->ledger().MoveLocks(find);
}

void ShareConsumer::StartJob(Job job, bool is_announced) {
  const MonotonicTime now = executor_.clock().Now();
  SessionLedger* ledger = LedgerOf(job.id);
  if (ledger == nullptr || job.IsLockLost() || jobs_.is_draining()) {
    jobs_.Finish(job.id, JobOutcome::Return(), now);
    return GiveBack(job);
  }
  if (!job.runs_alone || is_announced) return callbacks_.on_job(std::move(job));
  // After an error, the ledger has forgotten the job, so it does not start.
  ledger->AnnounceAlone(job.id, now + options_.timeout,
                        [this, job](const absl::Status&) { StartJob(job, /*is_announced=*/true); });
}

// If a return fails, the leader delivers the record again anyway.
void ShareConsumer::GiveBack(const Job& job) {
  const MonotonicTime now = executor_.clock().Now();
  if (SessionLedger* ledger = LedgerOf(job.id))
    ledger->Acknowledge(job.id, jobs_.ReturnOf(job, now), now + options_.timeout, nullptr);
}

void ShareConsumer::HandleOutput(MonotonicTime now) {
  LOG_IF(WARNING, output_.discards_records && !std::exchange(has_warned_of_discards_, true))
      << "share group \"" << options_.group
      << "\" has no topic for dead letters, so it discards jobs that fail. To keep them, run: "
         "conclave queue create "
      << options_.group << " --topic " << options_.topics.front();
  for (Job& job : std::exchange(output_.jobs, {})) jobs_.Add(std::move(job), now);
  for (const auto& [partition, error] : std::exchange(output_.partition_errors, {})) {
    const v1::Error details = ErrorFromStatus(error);
    // The hint of another error may name the coordinator.
    if (details.code() == v1::NOT_LEADER_OR_FOLLOWER && details.has_hint())
      metadata_.Learn(partition, details.hint());
    HandleLeaderError(error);
  }
  for (auto& [done, status] : std::exchange(output_.results, {})) done(std::move(status));
}

void ShareConsumer::Flush(MonotonicTime now) {
  if (jobs_.has_reserve() && now < flushed_at_ + kAcknowledgementLinger)
    return WakeAt(flushed_at_ + kAcknowledgementLinger);
  flushed_at_ = now;
  std::erase_if(connections_, [](const auto& entry) { return entry.second->ledger().is_unused(); });
  for (const auto& [leader, connection] : connections_) {
    connection->Flush(jobs_.CreditFor(leader, connections_.size(), now));
    if (connection->ledger().needs_ticks()) WakeAt(tick_at_);
  }
}

void ShareConsumer::ContinueClosing(MonotonicTime now) {
  std::erase_if(connections_, [&](const auto& entry) {
    return now >= *close_deadline_ || (entry.second->ledger().IsQuiet() && entry.second->End());
  });
  if (!connections_.empty() || !output_.results.empty()) return WakeAt(*close_deadline_);
  membership_.Leave(std::exchange(closed_, nullptr));
}

void ShareConsumer::HandleMembership(const absl::Status& status) {
  if (status.ok()) {
    // The member reads all partitions, so a new assignment means that the topics have changed.
    metadata_.Refresh();
    return Wake();
  }
  const bool is_late = !membership_.has_joined() && executor_.clock().Now() >= join_deadline_;
  if (IsRetriableElsewhere(status) && !is_late) return WarnIfLasting(status);
  Fail(MakeError(ErrorCodeOf(status), "cannot join share group \"", options_.group,
                 "\": ", status.message()));
}

void ShareConsumer::HandleLeaderError(const absl::Status& error) {
  if (IsDenial(error)) return Fail(error);
  metadata_.Refresh();
  WarnIfLasting(error);
}

void ShareConsumer::Fail(const absl::Status& error) {
  executor_.Post(lifetime_.Guard([this, error] {
    if (!close_deadline_) callbacks_.on_failure(error);
  }));
}

void ShareConsumer::WarnIfLasting(const absl::Status& error) {
  VLOG(1) << "share group " << options_.group << ": " << Describe(error);
  const MonotonicTime now = executor_.clock().Now();
  if (now >= trouble_until_) warn_at_ = now + kTroublePatience;
  trouble_until_ = now + kTroublePatience;
  if (now < warn_at_) return;
  warn_at_ = now + kTroubleWarningInterval;
  LOG(WARNING) << "requests for share group \"" << options_.group
               << "\" fail, and the worker goes on trying: " << Describe(error);
}

}  // namespace conclave::client
