#include "broker/partition/lifecycle/compactor.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "broker/compaction/compaction_pass.h"
#include "broker/compaction/compaction_plan.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/deletion_reason.h"

namespace conclave::broker {
namespace {

constexpr uint64_t kMaxStepBytes = 1 << 20;
constexpr Duration kMaxRetryPause = Duration::Seconds(300);
// These limits apply while the disk is nearly full. Compaction begins at a lower share of new
// bytes, and includes the newest segment unless that is small. It merges only small segments,
// because it needs free space for the whole result.
constexpr double kLowSpaceDirtyRatio = 0.1;
constexpr uint64_t kLowSpaceMinRollBytes = 1 << 20;
constexpr uint64_t kLowSpaceMaxMergedBytes = 4 << 20;

bool IsCostly(const compaction::CompactionPass& pass) {
  constexpr uint64_t kCheapBytes = 32 << 20;
  constexpr uint64_t kMaxCheapRatio = 32;
  return pass.filter().decoded_bytes() >
         kCheapBytes + kMaxCheapRatio * pass.statistics().read_bytes;
}

bool IsLow(const FreeSpaceMonitor& space) { return !space.CheckForNewReplica().ok(); }

// Returns the settings of a topic, changed so that compaction frees space before the disk is full.
CompactionConfig ConfigFor(const FreeSpaceMonitor& space, CompactionConfig config) {
  if (!IsLow(space)) return config;
  // A full disk gets no new records, so even the ratio 0 causes only one pass.
  config.min_dirty_ratio =
      space.Check().ok() ? std::min(config.min_dirty_ratio, kLowSpaceDirtyRatio) : 0;
  return config;
}

// Returns true if the newest segment must end early, because compaction could free its space.
bool MustRollForSpace(const FreeSpaceMonitor& space, const log::PartitionLog& log, WallTime now) {
  if (!IsLow(space) || !space.HasRoomForCompaction()) return false;
  uint64_t newest_bytes = log.size_bytes();
  for (const log::ClosedSegment& closed : log.ClosedSegments(log.log_end(), now)) {
    newest_bytes -= closed.size_bytes;
  }
  const double share = space.Check().ok() ? kLowSpaceDirtyRatio : 0;
  return newest_bytes >= kLowSpaceMinRollBytes &&
         static_cast<double>(newest_bytes) >= share * static_cast<double>(log.size_bytes());
}

// The leader decides for all replicas, because a consumer may read a value from one of them, and
// continue at another one.
bool MayRemoveTombstonesBelow(const Replica& replica, Offset end, WallTime now) {
  const log::PartitionLog& log = replica.log();
  if (end > replica.high_watermark() || end > replica.metadata().tier.TombstoneLimit())
    return false;
  // After a restart, a stored open transaction would never meet its removed marker.
  if (!log.transactions().empty() && end > log.producers_stored_through()) return false;
  if (replica.leader() == nullptr) return end <= log.tombstones_removed_below();
  // A removed replica may have served deleted values until its removal.
  return compaction::HasAge(replica.metadata().replica_removed_at,
                            replica.config().compaction->delete_retention, now) &&
         replica.leader()->MayRemoveTombstonesBelow(end);
}

// Compaction may use the disk's reserve, because it frees space when it finishes a segment.
absl::Status CheckSpace(FreeSpaceMonitor& space, uint64_t written_bytes) {
  // FreeSpaceMonitor reads the free space too rarely for the last part of the reserve.
  if (!space.Check().ok()) space.Refresh();
  if (space.HasRoomForCompaction()) return absl::OkStatus();
  return MakeError(v1::OUT_OF_RESOURCES, "the disk has only ", space.free_bytes(),
                   " bytes free after compaction has written ", written_bytes,
                   " bytes. Compaction needs space for a copy of the records that stay in one "
                   "segment. Free some space, or move the partition with 'conclave topic "
                   "reassign'. A lower segment.bytes helps only with new segments");
}

}  // namespace

struct Compactor::Job {
  PartitionId id;
  // Compaction ignores the records from this offset on.
  Offset end;
  uint64_t incarnation = 0;
  MonotonicTime started_at;
  // nullptr until a pass is due.
  std::unique_ptr<compaction::CompactionPass> pass;
  bool may_roll = true;
  // True if the last call of Advance() has returned a change.
  bool has_changed_files = false;
  // True while the job deletes its temporary files, which is its last step.
  bool is_ending = false;
  // True if the job belongs to the first log in `costly_`.
  bool is_costly = false;
  // True if the job ends early, because its log must wait for another costly log.
  bool has_yielded = false;
  absl::Status error;
  // The statistics of the pass before its last step.
  compaction::CompactionPass::Statistics counted;
};

void Compactor::Start() {
  executor_.CheckCurrent();
  pause_.Start();
}

void Compactor::SetOptions(const Options& options) {
  executor_.CheckCurrent();
  if (options.bytes_per_second != options_.bytes_per_second) next_step_at_ = Now();
  options_ = options;
  pause_.SetDelay(options.check_interval);
}

Replica* Compactor::FindCompacted(const PartitionId& id) {
  Replica* replica = partitions_.FindReplica(id);
  return replica != nullptr && replica->config().compaction ? replica : nullptr;
}

void Compactor::QueueLogs() {
  if (!run_state_.IsRunning()) return;
  has_compacted_ = false;
  std::erase_if(failures_, [this](const auto& entry) { return !FindCompacted(entry.first); });
  partitions_.ForEachReplica([this](const Replica& replica) {
    const auto failure = failures_.find(replica.id());
    if (failure != failures_.end() && failure->second.retry_at > Now()) return;
    if (replica.config().compaction) queue_.push_back({replica.id(), replica.last_stable_offset()});
  });
  AwaitMetadataOf(Now());
}

void Compactor::AwaitMetadataOf(MonotonicTime time) {
  if (queue_.empty() || !run_state_.IsRunning() || has_metadata_of_(time)) return CheckNextLog();
  executor_.PostAfter(Duration::Milliseconds(100), [this, time] { AwaitMetadataOf(time); });
}

void Compactor::CheckNextLog() {
  if (!run_state_.IsRunning()) return;
  if (queue_.empty()) return has_compacted_ ? QueueLogs() : Start();
  const auto [id, end] = queue_.front();
  queue_.pop_front();
  Replica* replica = FindCompacted(id);
  if (replica == nullptr || std::ranges::count(costly_, id, &QueuedLog::id) > 0)
    return executor_.Post([this] { CheckNextLog(); });
  BeginJob(*replica, end, /*is_costly=*/false);
}

void Compactor::CheckNextCostlyLog() {
  for (; run_state_.IsRunning() && !costly_.empty(); costly_.pop_front()) {
    if (const Replica* replica = FindCompacted(costly_.front().id))
      return BeginJob(*replica, costly_.front().end, /*is_costly=*/true);
  }
}

void Compactor::BeginJob(const Replica& replica, Offset end, bool is_costly) {
  const auto job = std::make_shared<Job>();
  job->id = replica.id();
  job->end = end;
  job->incarnation = replica.incarnation();
  job->is_costly = is_costly;
  ScheduleAdvance(job, replica);
}

void Compactor::YieldIfCostly(Job& job) {
  if (job.is_costly || !IsCostly(*job.pass)) return;
  if (!costly_.empty()) {
    job.has_yielded = job.is_ending = true;
    return;
  }
  job.is_costly = true;
  costly_.push_back({job.id, job.end});
  executor_.Post([this] { CheckNextLog(); });
}

void Compactor::ScheduleAdvance(const JobPtr& job, const Replica& replica) {
  changes_.Run(
      replica, FileWorkQueue::Lane::kBackground,
      [this, job](Replica& compacted) {
        auto change = Advance(*job, compacted);
        job->has_changed_files = change.ok() && change->has_value();
        return change;
      },
      [this, job](Replica* compacted, const absl::Status& result) {
        Continue(job, compacted, result);
      });
}

absl::StatusOr<std::optional<log::FileChange>> Compactor::Advance(Job& job, Replica& replica) {
  log::PartitionLog& log = replica.log();
  const WallTime now = executor_.clock().WallNow();
  job.is_ending = job.is_ending || (job.pass != nullptr && !replica.config().compaction);
  if (job.is_ending) return log.BeginReplacementDiscard();
  if (job.pass == nullptr) {
    // A partition without a leader is not compacted. After a recovery of the quorum, its settings
    // may be outdated until the brokers of all its replicas have joined (docs/decisions/0038).
    const bool has_role = replica.leader() != nullptr || replica.follower() != nullptr;
    if (!has_role || replica.is_truncating() || log.IsInterrupted() || !replica.config().compaction)
      return std::nullopt;
    // To end the newest segment early, the log gets the time at which that segment is old enough.
    const Duration ahead =
        MustRollForSpace(space_, log, now) ? log.config().segment_age : Duration();
    const WallTime roll_time = WallTime::FromUnixMillis(now.unix_millis() + ahead.milliseconds());
    if (std::exchange(job.may_roll, false) && log.RollIfAged(roll_time))
      return log.BeginForAppends();
    Plan(job, replica);
    if (job.pass == nullptr) return std::nullopt;
  }
  ASSIGN_OR_RETURN(auto change, job.pass->Advance(log, now));
  if (!change && job.pass->is_writing()) {
    RETURN_IF_ERROR(CheckSpace(space_, job.pass->replacement_bytes()));
  }
  return change;
}

void Compactor::Plan(Job& job, Replica& replica) {
  const log::PartitionLog& log = replica.log();
  const WallTime now = executor_.clock().WallNow();
  // Records that only the journal has durably cannot be compacted before the next check.
  if (log.synced_offset() < log.newest_segment()) replica.syncs().RequestSegmentSync();
  const Offset committed = replica.high_watermark();
  replication::LeaderReplica* leader = replica.leader();
  const Offset stable = std::min(job.end, replica.last_stable_offset());
  const CompactionConfig config = ConfigFor(space_, *replica.config().compaction);
  if (replication::FollowerReplica* follower = replica.follower())
    follower->SetExpiredTombstones(
        compaction::TombstonesExpiredBelow(log.compaction(), config, now));
  auto plan = compaction::PlanCompaction(
      log.ClosedSegments(stable, now), log.compaction(), config,
      [&](Offset end) { return MayRemoveTombstonesBelow(replica, end, now); }, now);
  // After a restart, the last stable offset may be lower than at the previous pass.
  if (!plan || plan->end > std::max(stable, log.log_start())) return;
  if (IsLow(space_)) plan->max_merged_bytes = kLowSpaceMaxMergedBytes;
  if (leader != nullptr) leader->TombstonesRemoved(plan->tombstones_end);
  VLOG(1) << replica.name() << ": removes records below offset " << plan->end
          << " (reason: " << DeletionReason::kCompaction << ")";
  job.started_at = Now();
  job.pass =
      std::make_unique<compaction::CompactionPass>(log, *plan, committed, options_.key_bytes);
}

void Compactor::Continue(const JobPtr& job, Replica* replica, const absl::Status& result) {
  job->error.Update(result);
  const bool has_no_pass = job->pass == nullptr && (!job->has_changed_files || !result.ok());
  if (replica == nullptr || job->is_ending || has_no_pass) return EndJob(job, replica);
  job->is_ending = !result.ok() || (job->pass != nullptr && job->pass->has_ended());
  if (job->is_ending || job->has_changed_files) return ScheduleAdvance(job, *replica);
  RunStep(job);
}

void Compactor::RunStep(const JobPtr& job) {
  // An operator may raise the limit during a long wait.
  if (next_step_at_ > Now() + Duration::Seconds(1)) {
    executor_.PostAfter(Duration::Seconds(1), [this, job] { RunStep(job); });
    return;
  }
  // With a low limit, a step reads the bytes of a tenth of a second.
  const uint64_t rate = options_.bytes_per_second;
  const uint64_t bytes = rate == 0 ? kMaxStepBytes : std::min(rate / 10 + 1, kMaxStepBytes);
  next_step_at_ = std::max(next_step_at_, Now());
  background_.PostAt(next_step_at_, [this, bytes, job] {
    job->pass->Work(bytes);
    executor_.Post([this, job] {
      CountStep(*job);
      const Replica* replica = partitions_.FindReplica(job->id);
      if (replica == nullptr || replica->incarnation() != job->incarnation)
        return EndJob(job, nullptr);
      YieldIfCostly(*job);
      ScheduleAdvance(job, *replica);
    });
  });
}

// If the broker stops, its next start deletes the temporary files.
void Compactor::EndJob(const JobPtr& job, const Replica* replica) {
  if (replica != nullptr && !job->error.ok()) {
    ReportFailure(*replica, job->error);
  } else if (replica != nullptr) {
    failures_.erase(job->id);
    if (job->pass != nullptr && job->pass->has_ended()) ReportPass(*job, *replica);
  }
  // It takes long to free the memory for the keys, so do that on the other thread.
  if (job->pass != nullptr) background_.Post([pass = std::move(job->pass)] {});
  executor_.Post([this, job] {
    if (job->is_costly) {
      costly_.pop_front();
      return CheckNextCostlyLog();
    }
    if (job->has_yielded) costly_.push_back({job->id, job->end});
    if (job->has_yielded && costly_.size() == 1) CheckNextCostlyLog();
    CheckNextLog();
  });
}

void Compactor::CountStep(Job& job) {
  const auto before = std::exchange(job.counted, job.pass->statistics());
  const uint64_t read = job.counted.read_bytes - before.read_bytes;
  const uint64_t written = job.counted.written_bytes - before.written_bytes;
  totals_.read_bytes += read;
  totals_.written_bytes += written;
  space_.AboutToWrite(written);
  if (options_.bytes_per_second == 0) return;
  const uint64_t microseconds = (read + written) * 1'000'000 / options_.bytes_per_second;
  next_step_at_ = next_step_at_ + Duration::Microseconds(static_cast<int64_t>(microseconds));
}

void Compactor::ReportPass(const Job& job, const Replica& replica) {
  const compaction::CompactionPass& pass = *job.pass;
  ++totals_.passes;
  has_compacted_ = true;
  LOG(INFO) << replica.name() << ": compacted up to offset " << pass.filter().keys_end() << " in "
            << (Now() - job.started_at).milliseconds()
            << " ms. Records removed: " << pass.statistics().removed_records
            << ", bytes read: " << pass.statistics().read_bytes
            << ", replaced: " << pass.statistics().replaced_bytes
            << ", written: " << pass.statistics().written_bytes
            << ", keys in memory: " << pass.filter().keys().size() << " ("
            << pass.filter().keys().bytes() << " bytes)";
}

void Compactor::CheckForDamage(const PartitionId& id, Offset offset) {
  if (const Replica* replica = partitions_.FindReplica(id)) {
    AsyncBatchReader& source =
        damage_checks_.try_emplace(id, reads_, [this, id, offset] { CheckForDamage(id, offset); })
            .first->second;
    const auto read = source.Read(*replica, {"compaction"}, offset, 1, replica->log().log_end());
    if (read.ok() && !*read) return;
  }
  damage_checks_.erase(id);
}

void Compactor::ReportFailure(const Replica& replica, const absl::Status& error) {
  if (const auto damage = log::DamageOf(error)) CheckForDamage(replica.id(), damage->first_missing);
  Failure& failure = failures_.try_emplace(replica.id(), Failure{{}, Now(), {}}).first->second;
  const Duration failing_for = Now() - failure.since;
  const Duration pause = std::max(options_.check_interval, std::min(failing_for, kMaxRetryPause));
  failure.error = error;
  failure.retry_at = Now() + pause;
  LOG(ERROR) << replica.name() << ": cannot compact the log. The first attempt failed "
             << failing_for.milliseconds() / 1000 << " s ago, and the broker tries again in "
             << pause.milliseconds() << " ms: " << Describe(error);
}

}  // namespace conclave::broker
