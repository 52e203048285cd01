#include "broker/server/bucket/upload/partition_uploader.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/bucket/retention.h"
#include "broker/partition/retention.h"
#include "broker/server/bucket/tier_reads.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "broker/server/bucket/upload/tier_plan.h"
#include "broker/server/bucket/upload/tier_updater.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/types/deletion_reason.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket_error.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr uint64_t kMinObjectBytes = uint64_t{1} << 20;

LocalLogState FactsOf(const Replica& replica) {
  return {.local_start = replica.reader().local_start(),
          .stable = replica.last_stable_offset(),
          .tombstones_removed_below = replica.reader().tombstones_removed_below(),
          .requested_start = replica.trimmer().requested_start(),
          .requested_reason = replica.trimmer().requested_reason(),
          .is_log_start_moving = replica.trimmer().wanted_start() > replica.reader().local_start(),
          .size_bytes = replica.log().size_bytes(),
          .local_only_bytes = replica.log().BytesOfSegmentsFrom(replica.metadata().tier.end())};
}

std::vector<Offset> KeptStartsOf(const Replica& leader) {
  const std::optional<Offset> own = leader.trimmer().kept_start();
  auto starts = own ? leader.leader()->KeptStartsOfFollowers() : std::nullopt;
  if (!starts) return {};
  starts->push_back(*own);
  return *std::move(starts);
}

// The bucket keeps the records of a DeleteRecords request for this many upload intervals.
constexpr int kIntervalsToUndoDeletion = 8;
constexpr int kMaxUploadsBeforeDeletion = 16;

bool HasStaleBackup(const Replica& replica) {
  const PartitionTier& tier = replica.metadata().tier;
  const auto& compaction = replica.config().compaction;
  return tier.mode == TierMode::kBackup && tier.start() < tier.end() && compaction &&
         compaction->max_lag &&
         replica.log().compaction().clean_end.value() > tier.pointer.clean_end();
}

// Returns true if the disk continues the tier of the metadata without a gap. The leader then needs
// no newer root from the bucket.
bool HasAllLaterRecords(const Replica& replica) {
  const PartitionTier& tier = replica.metadata().tier;
  return replica.reader().ContinuesTier() && replica.reader().local_start() <= tier.end() &&
         !tier.pointer.undoes_deletions();
}

// Returns the first offset of the oldest open transaction, or the log end if there is none.
Offset FirstOpenTransaction(const Replica& replica) {
  return replica.log().transactions().LastStableOffset(replica.reader().end());
}

// Leaders upload only transactions that have ended. If an uploaded transaction is open in the log,
// the log has lost its marker.
bool LacksUploadedMarker(const Replica& replica) {
  return FirstOpenTransaction(replica) < replica.metadata().tier.end();
}

}  // namespace

PartitionUploader::~PartitionUploader() {
  if (held_bytes_) events_.on_changed(*held_bytes_);
  if (is_sweeping_) events_.on_swept();
}

uint64_t PartitionUploader::WaitingBytes(const Replica& replica) const {
  if (replica.metadata().tier.mode == TierMode::kNone) return 0;
  const uint64_t all = replica.log().EstimateBytesFrom(UploadedFor(replica.metadata().tier));
  return all - std::min(all, replica.log().EstimateBytesFrom(replica.last_stable_offset()));
}

void PartitionUploader::NoteFlush(const Replica& replica) {
  const int64_t flushes = context_.image.bucket().record().flushes();
  // A new leader waits until its high watermark is current. Before that, it may not know all
  // committed records.
  if (flushes == flushes_ || !replica.leader()->IsHighWatermarkCurrent()) return;
  flushes_ = flushes;
  // Records of other producers may follow an open transaction, so a flush waits for its end.
  flush_end_ = std::max(flush_end_, replica.high_watermark());
}

std::optional<Offset> PartitionUploader::EndForCut(bool flushes) {
  if (replica().leader() == nullptr || !leadership_.IsConfirmed()) return std::nullopt;
  const Offset end = replica().leader()->IsHighWatermarkCurrent() ? replica().high_watermark()
                                                                  : replica().reader().end();
  if (flushes) flush_end_ = std::max(flush_end_, end);
  return end;
}

bool PartitionUploader::UploadsBeforeDeletion(const Replica& replica) const {
  const PartitionTier& tier = replica.metadata().tier;
  return tier.mode == TierMode::kTiered && context_.image.feature_level() >= kCutLevel &&
         CanBeUndone(replica.trimmer().requested_reason()) &&
         replica.trimmer().requested_start() > tier.end() &&
         uploads_before_deletion_ < kMaxUploadsBeforeDeletion &&
         replica.context().space.Check().ok();
}

bool PartitionUploader::IsUploadDue(const Replica& replica, uint64_t waiting_bytes) const {
  const bool needs_room = replica.metadata().tier.mode == TierMode::kTiered &&
                          replica.context().space.WantsUploadedSpace();
  return UploadedFor(replica.metadata().tier) < flush_end_ || UploadsBeforeDeletion(replica) ||
         lag_.Age(Now()) >= config_.upload_interval ||
         waiting_bytes >=
             (needs_room ? std::min(kMinObjectBytes, config_.upload_bytes) : config_.upload_bytes);
}

bool PartitionUploader::LacksCutCommits(const Replica& replica) const {
  return cut_at_ != replica.metadata().tier.end() && LacksUploadedMarker(replica);
}

Future<absl::Status> PartitionUploader::LoadCutCommits(v1::TierPointer pointer) {
  const Offset from = FirstOpenTransaction(replica());
  CO_ASSIGN_OR_RETURN(
      cut_commits_, co_await ReadCutCommits(context_.bucket, context_.executor, context_.bucket_id,
                                            leadership_.id(), pointer, from));
  cut_at_ = Offset(pointer.end());
  co_return absl::OkStatus();
}

std::optional<bool> PartitionUploader::HasCommitted(ProducerId producer) const {
  if (cut_at_ != leadership_.Find()->metadata().tier.end()) return std::nullopt;
  return cut_commits_.contains(producer);
}

bool PartitionUploader::MayGainRecords() const {
  const PartitionTier& tier = leadership_.Find()->metadata().tier;
  return tier.mode == TierMode::kNone && !tier.HasRecords() &&
         (may_commit_ || tier.pointer.generation() < committed_generation_);
}

bucket::Retention PartitionUploader::LimitsOf(const Replica& replica) const {
  const WallTime now = context_.executor.clock().WallNow();
  bucket::Retention limits;
  if (leadership_.IsConfirmed() && IsSubjectToRetention(replica, context_.image)) {
    limits = RetentionOf(replica.config(), facts_, now);
    limits.log_start = exit_.log_start();
  }
  if (context_.image.feature_level() >= kCutLevel) limits.remembered_at = now;
  limits.forgets_before = WallTime::FromUnixMillis(
      now.unix_millis() - (config_.upload_interval * kIntervalsToUndoDeletion).milliseconds());
  return limits;
}

void PartitionUploader::Observe(const Replica& replica) {
  const PartitionTier& tier = replica.metadata().tier;
  if (std::max(tier.start(), replica.trimmer().requested_start()) > replica.reader().local_start())
    leadership_.Edit(Leadership::State::kUnconfirmed)->trimmer().FollowTierStart();
  if (context_.authority.owner == 0) return;
  NoteFlush(replica);
  exit_.Observe(replica.config().deletes_remote_records, KeptStartsOf(replica));
  const Offset uploaded = tier.mode == TierMode::kNone ? replica.reader().end() : UploadedFor(tier);
  if (!inherited_end_) inherited_end_ = replica.reader().end();
  lag_.Observe(uploaded, replica.high_watermark(), config_.upload_interval, Now());
}

std::optional<PartitionUploader::Work> PartitionUploader::NextWork(const Replica& replica) {
  const PartitionTier& tier = replica.metadata().tier;
  if (held_bytes_ || Now() < not_before_ || tier.pointer.generation() < committed_generation_)
    return std::nullopt;
  const bool may_write = context_.authority.owner != 0;
  if (tier.is_outdated) return may_write ? std::optional(Work::kAdopt) : std::nullopt;
  if (replica.leader() == nullptr) {
    if (replica.is_truncating() || replica.reader().ContinuesTier()) return std::nullopt;
    return Work::kLoad;
  }
  if (LacksCutCommits(replica)) return Work::kLoadCutCommits;
  if (!may_write) return std::nullopt;
  if (MayGainRecords()) return Work::kConfirm;

  facts_ = FactsOf(replica);
  facts_.have_disks_whole_tier = tier.HasRecords() && exit_.DoAllDisksKeep(tier.start());
  facts_.needs_rebuild =
      rebuilds_.IsDue(context_.image.feature_level() >= kCutLevel && HasStaleBackup(replica),
                      facts_.requested_start, Now());
  step_ = NextTierStep(tier, facts_, LimitsOf(replica), IsUploadDue(replica, WaitingBytes(replica)),
                       prefers_upload_ || UploadsBeforeDeletion(replica));
  if (step_.kind != TierStep::Kind::kNothing) return Work::kStep;
  failure_ = absl::OkStatus();
  return std::nullopt;
}

std::optional<size_t> PartitionUploader::Check() {
  if (replica().leader() != nullptr) Observe(replica());
  work_ = NextWork(replica());
  if (work_ != Work::kStep) return work_ ? std::optional<size_t>(0) : std::nullopt;
  const uint64_t bytes = step_.IsReplacement() ? facts_.size_bytes : WaitingBytes(replica());
  return std::min(2 * bytes + kMinObjectBytes, std::max(config_.upload_bytes, kMinObjectBytes));
}

void PartitionUploader::StartChange(size_t bytes) {
  CHECK(work_ && !held_bytes_) << replica().name() << ": no change of the tier is due";
  held_bytes_ = bytes;
  leadership_.Run(Change(*std::exchange(work_, std::nullopt), bytes),
                  std::bind_front(&PartitionUploader::FinishChange, this));
}

Future<absl::Status> PartitionUploader::Change(Work work, size_t bytes) {
  if (work == Work::kLoad) {
    CO_RETURN_IF_ERROR(co_await loader_.Load());
    leadership_.OnLoaded();
    co_return absl::OkStatus();
  }
  const v1::TierPointer pointer = replica().metadata().tier.pointer;
  if (work == Work::kLoadCutCommits) co_return co_await LoadCutCommits(pointer);
  CHECK_NE(context_.authority.owner, 0) << "the cluster may only read its bucket";
  const TierStep::Kind kind = step_.kind;
  TierUpdater changes(context_, pointer, bytes);
  may_commit_ = true;
  auto running = work == Work::kAdopt
                     ? changes.Adopt(rebuilds_.is_damaged() && HasAllLaterRecords(replica()))
                 : work == Work::kConfirm ? changes.Confirm()
                                          : changes.Run(step_, facts_);
  const TierUpdater::Result result = co_await running;
  may_commit_ = !result.ok();
  flush_end_ = std::max(flush_end_, changes.compacted_end());
  prefers_upload_ = kind != TierStep::Kind::kUpload;
  if (work == Work::kAdopt && bucket::IsLostOrDamaged(result.status())) rebuilds_.NoteDamage();
  if (work == Work::kStep) NoteStep(result.status(), Offset(pointer.end()));
  if (!result.ok() || step_.IsReplacement() || changes.has_replaced())
    sweeps_.ExpectOrphans(pointer.generation());
  if (result.ok()) committed_generation_ = *result;
  co_return result.status();
}

void PartitionUploader::NoteStep(const absl::Status& result, Offset uploaded) {
  if (step_.IsReplacement())
    return rebuilds_.Finished(result, facts_.requested_start, Now() + config_.upload_interval);
  if (bucket::IsLostOrDamaged(result)) rebuilds_.NoteDamage();
  if (step_.kind == TierStep::Kind::kExpire && result.ok()) {
    rebuilds_.OnExpired();
    uploads_before_deletion_ = 0;
  }
  // While the store fails, the deletion could not happen either.
  if (step_.kind == TierStep::Kind::kUpload && !bucket::FailureOf(result) &&
      facts_.requested_start > uploaded)
    ++uploads_before_deletion_;
}

void PartitionUploader::FinishChange(const absl::Status& result) {
  CHECK(held_bytes_);
  if (result.ok()) backoff_.Reset();
  not_before_ = Now() + (result.ok() ? Duration() : backoff_.Next());
  // A single attempt may fail because the log or the leader has changed.
  const bool is_failure = !result.ok() && (bucket::FailureOf(result) || backoff_.failures() > 1);
  if (const Replica* replica = leadership_.Find();
      replica != nullptr && is_failure && failure_.ok()) {
    LOG(WARNING) << replica->name()
                 << ": cannot update or load its records in the bucket; the broker tries again: "
                 << Describe(result);
  }
  failure_ = is_failure ? result : absl::OkStatus();
  events_.on_changed(*std::exchange(held_bytes_, std::nullopt));
}

bool PartitionUploader::StartSweep() {
  const PartitionTier& tier = leadership_.Find()->metadata().tier;
  if (context_.authority.owner == 0 || tier.is_outdated || tier.pointer.generation() == 0)
    return false;
  const auto due = sweeps_.Observe(tier.pointer, config_.upload_interval / 4, Now());
  if (!due) return false;
  CHECK(!std::exchange(is_sweeping_, true)) << replica().name();
  const auto sweep = [id = leadership_.id(), due = *due](TierWriterRegistry& writers) {
    return writers.SweepPartition(id, due.pointer, due.scope);
  };
  leadership_.Run(context_.Call<absl::Status>(sweep),
                  [this, generation = due->pointer.generation()](const absl::Status& result) {
                    is_sweeping_ = false;
                    if (bucket::IsLostOrDamaged(result) && generation >= committed_generation_)
                      rebuilds_.NoteDamage();
                    sweep_failure_ = result;
                    sweeps_.Finished(result.ok());
                    events_.on_swept();
                  });
  return true;
}

void PartitionUploader::AddTo(v1::UploadReport& report) const {
  const Replica& replica = this->replica();
  absl::Status failure = rebuilds_.failure();
  failure.Update(failure_);
  failure.Update(sweep_failure_);
  if (!failure.ok()) {
    report.set_failing(report.failing() + 1);
    report.set_failure(ToValidUtf8(absl::StrCat(replica.name(), ": ", failure.message())));
  }
  if (replica.leader() == nullptr) return report.set_loading(report.loading() + 1);
  if (LacksUploadedMarker(replica)) report.set_loading(report.loading() + 1);
  if (replica.metadata().tier.mode == TierMode::kNone) return;
  const Offset uploaded = UploadedFor(replica.metadata().tier);
  report.set_lag_bytes(report.lag_bytes() + replica.log().EstimateBytesFrom(uploaded));
  if (uploaded >= inherited_end_.value_or(replica.reader().end())) {
    report.set_measured(report.measured() + 1);
  } else {
    report.set_has_unknown_lag(true);
  }
  AddLag(lag_.Age(Now()), config_.upload_interval, report);
  if (flushes_ == report.flushes() && uploaded >= flush_end_ && !rebuilds_.is_requested())
    report.set_flushed(report.flushed() + 1);
}

}  // namespace conclave::broker
