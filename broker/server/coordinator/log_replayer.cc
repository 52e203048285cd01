#include "broker/server/coordinator/log_replayer.h"

#include <glog/logging.h>

#include <string>
#include <string_view>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_reader.h"

namespace conclave::broker {
namespace {

// One task replays this many bytes. Producers and consumers wait for the same executor.
constexpr size_t kStepBytes = size_t{256} << 10;
constexpr Duration kRetryDelay = Duration::Seconds(1);

}  // namespace

LogReplayer::LogReplayer(const coordinator::Kind& kind, const Replica& replica,
                         const LocalPartitionRegistry& partitions, ReadScheduler& reads,
                         Executor& executor, std::function<void()> on_progress)
    : kind_(kind),
      id_(replica.id()),
      incarnation_(replica.incarnation()),
      partitions_(partitions),
      executor_(executor),
      on_progress_(std::move(on_progress)),
      watch_(replica.watchers().Add(this)),
      source_(reads, [this] { ScheduleStep(Duration()); }) {}

LogReplayer::~LogReplayer() {
  if (const Replica* replica = FindReplica()) replica->watchers().Remove(watch_);
}

const Replica* LogReplayer::FindReplica() const {
  const Replica* replica = partitions_.FindReplica(id_);
  return replica != nullptr && replica->incarnation() == incarnation_ ? replica : nullptr;
}

void LogReplayer::Update() {
  executor_.CheckCurrent();
  const Replica* replica = FindReplica();
  if (replica == nullptr) return;
  RestartUnlessMatching(*replica);
  if (position_ < replica->high_watermark()) ScheduleStep(failure_.ok() ? Duration() : kRetryDelay);
}

void LogReplayer::ScheduleStep(Duration delay) {
  if (std::exchange(is_step_scheduled_, true)) return;
  const auto step = lifetime_.Guard([this] { Step(); });
  if (delay == Duration()) {
    executor_.Post(step);
  } else {
    executor_.PostAfter(delay, step);
  }
}

bool LogReplayer::MatchesLog(const Replica& replica) const {
  const log::PartitionLog& log = replica.log();
  if (log.resets() != resets_ || position_ < replica.reader().local_start()) return false;
  // The high watermark falls only if committed records were truncated.
  if (position_ > replica.high_watermark()) return false;
  if (position_ >= log.tombstones_removed_below()) return true;
  // The image may contain a key whose tombstone was removed before this object has read it. A
  // follower adopts that offset from its leader, so its own compaction may not change it any more.
  return log.tombstones_removed_below() == tombstones_removed_below_ &&
         log.compaction().clean_end == clean_end_;
}

void LogReplayer::RestartUnlessMatching(const Replica& replica) {
  if (!MatchesLog(replica)) {
    ClearImage();
    position_ = replica.reader().local_start();
    failure_ = absl::OkStatus();
  }
  resets_ = replica.log().resets();
  tombstones_removed_below_ = replica.log().tombstones_removed_below();
  clean_end_ = replica.log().compaction().clean_end;
}

void LogReplayer::Step() {
  is_step_scheduled_ = false;
  const Replica* replica = FindReplica();
  // The replica notifies its watchers after the truncation.
  if (replica == nullptr || replica->log().is_truncating()) return;
  RestartUnlessMatching(*replica);
  const Offset before = position_;
  const auto read = source_.Read(*replica, {kind_.topic, /*is_urgent=*/true}, position_, kStepBytes,
                                 replica->high_watermark());
  if (read.ok() && !*read) return;
  absl::Status replayed = read.ok() ? Replay((*read)->batches) : read.status();
  if (!replayed.ok()) {
    replayed = MakeError(ErrorCodeOf(replayed), "this broker cannot coordinate the ", kind_.subject,
                         "s of ", replica->name(), ": ", std::string(replayed.message()));
    LOG_IF(ERROR, failure_.ok()) << Describe(replayed);
  }
  failure_ = std::move(replayed);
  // If the high watermark is within a batch, the next step must wait until it advances.
  if (position_ != before || !failure_.ok()) Update();
  on_progress_();
}

absl::Status LogReplayer::Replay(const Buffer& batches) {
  ASSIGN_OR_RETURN(const auto run, CheckBatchRun(batches));
  for (const auto& [at, header] : run) {
    const Buffer batch = batches.Sub(at, static_cast<size_t>(header.size_bytes()));
    RETURN_IF_ERROR(ReplayBatch(batch));
    position_ = header.next_offset();
  }
  return absl::OkStatus();
}

absl::Status LogReplayer::ReplayBatch(const Buffer& batch) {
  ASSIGN_OR_RETURN(auto reader, BatchReader::Open(batch));
  RecordView record;
  for (;;) {
    const auto more = reader.Next(record);
    if (!more.ok() || !*more) return more.status();
    if (record.offset < position_) continue;
    const std::string_view key = record.key.value_or(std::string_view());
    const absl::Status applied = Apply(key, record.value);
    if (!applied.ok() && KnowsKey(key)) {
      return MakeError(ErrorCodeOf(applied), "the record at offset ", record.offset.value(),
                       " is invalid: ", std::string(applied.message()));
    }
    // A newer version may have written a record with an unknown key (KIP-915).
    LOG_IF(ERROR, !applied.ok()) << "ignores the record at offset " << record.offset
                                 << " of partition " << ToString(id_)
                                 << ", because this version does not know its type";
    position_ = record.offset + 1;
  }
}

}  // namespace conclave::broker
