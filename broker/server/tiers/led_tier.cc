#include "broker/server/tiers/led_tier.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/bucket/tier_reads.h"
#include "broker/server/tiers/tier_changes.h"
#include "broker/tier/retention.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket_error.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr uint64_t kMinObjectBytes = uint64_t{1} << 20;
constexpr Duration kFirstPause = Duration::Seconds(1);
constexpr Duration kLongestPause = Duration::Seconds(16);

LogFacts FactsOf(const Replica& replica) {
  return {.local_start = replica.reader().local_start(),
          .stable = replica.last_stable_offset(),
          .tombstones_removed_below = replica.tombstones_removed_below(),
          .requested_start = replica.requested_start(),
          .requested_reason = replica.requested_reason(),
          .is_log_start_moving = replica.IsLogStartMoving(),
          .size_bytes = replica.log().size_bytes(),
          .local_only_bytes = replica.log().BytesOfSegmentsFrom(replica.tier().end())};
}

std::vector<Offset> KeptStartsOf(const Replica& leader) {
  const std::optional<Offset> own = leader.kept_start();
  auto starts = own ? leader.leader()->KeptStartsOfFollowers() : std::nullopt;
  if (!starts) return {};
  starts->push_back(*own);
  return *std::move(starts);
}

// Calls `finish` in a later task when `future` is ready.
template <class Finish>
void WhenReady(Future<absl::Status>& future, Executor& executor, Finish finish) {
  const auto post = [&executor, finish] { executor.Post(finish); };
  future.is_ready() ? post() : future.OnReady(post);
}

}  // namespace

LedTier::~LedTier() {
  if (change_) events_.on_changed(held_bytes_);
  if (sweep_) events_.on_swept();
}

uint64_t LedTier::WaitingBytes(const Replica& replica) const {
  if (replica.tier().mode == TierMode::kNone) return 0;
  const uint64_t all = replica.log().EstimateBytesFrom(UploadedFor(replica.tier()));
  return all - std::min(all, replica.log().EstimateBytesFrom(replica.last_stable_offset()));
}

void LedTier::NoteFlush(const Replica& replica) {
  const int64_t flushes = elected_.replicas.image().bucket().record().flushes();
  // A new leader waits until its high watermark is current. Before that, it may not know all
  // committed records.
  if (flushes == flushes_ || !replica.leader()->IsHighWatermarkCurrent()) return;
  flushes_ = flushes;
  // Records of other producers may follow an open transaction, so a flush waits for its end.
  flush_end_ = replica.high_watermark();
}

bool LedTier::IsUploadDue(const Replica& replica, uint64_t waiting_bytes) const {
  const bool needs_room =
      replica.tier().mode == TierMode::kTiered && elected_.replicas.space().WantsUploadedSpace();
  return UploadedFor(replica.tier()) < flush_end_ || lag_.Age(Now()) >= config_.upload_interval ||
         waiting_bytes >=
             (needs_room ? std::min(kMinObjectBytes, config_.upload_bytes) : config_.upload_bytes);
}

// Leaders upload only transactions that have ended. If an uploaded transaction is open in the log,
// the log has lost its marker.
bool LedTier::LacksCutCommits(const Replica& replica) const {
  const Offset end = replica.tier().end();
  return cut_at_ != end &&
         replica.log().transactions().LastStableOffset(replica.reader().end()) < end;
}

Future<absl::Status> LedTier::LoadCutCommits(v1::TierPointer pointer) {
  CO_ASSIGN_OR_RETURN(
      cut_commits_, co_await ReadCutCommits(elected_.bucket, elected_.executor, elected_.bucket_id,
                                            elected_.id, pointer));
  cut_at_ = Offset(pointer.end());
  co_return absl::OkStatus();
}

std::optional<bool> LedTier::HasCommitted(ProducerId producer) const {
  if (cut_at_ != elected_.Find()->tier().end()) return std::nullopt;
  return cut_commits_.contains(producer);
}

bool LedTier::MayGainRecords() const {
  const PartitionTier& tier = elected_.Find()->tier();
  return tier.mode == TierMode::kNone && !tier.HasRecords() &&
         (may_commit_ || tier.pointer.generation() < committed_generation_);
}

tier::Retention LedTier::LimitsOf(const Replica& replica) const {
  // The settings of an unconfirmed leader may be outdated, and nobody can correct those of a
  // deleted topic.
  const bool trusts_settings =
      elected_.replicas.lease().Holds(replica) &&
      elected_.replicas.image().FindVisibleTopic(elected_.id.topic) != nullptr;
  // The log start of a linked partition follows that of the source.
  if (!trusts_settings || replica.is_linked()) return {};
  tier::Retention limits =
      RetentionOf(replica.config(), facts_, elected_.executor.clock().WallNow());
  limits.log_start = exit_.log_start();
  return limits;
}

std::optional<size_t> LedTier::Check() {
  const Replica& replica = *elected_.Find();
  const PartitionTier& tier = replica.tier();
  const bool may_write = elected_.authority.owner != 0;
  const bool is_free =
      !change_ && Now() >= not_before_ && tier.pointer.generation() >= committed_generation_;
  if (replica.leader() == nullptr) {
    const bool has_work =
        tier.is_outdated ? may_write : !replica.is_truncating() && !replica.ContinuesTier();
    return is_free && has_work ? std::optional<size_t>(0) : std::nullopt;
  }
  if (std::max(tier.start(), replica.requested_start()) > replica.reader().local_start()) {
    elected_.replicas.FindForUpdate(elected_.id)->FollowTierStart();
  }
  if (is_free && LacksCutCommits(replica)) return 0;
  if (!may_write) return std::nullopt;
  NoteFlush(replica);
  exit_.Observe(replica.config().deletes_remote_records, KeptStartsOf(replica));
  const Offset uploaded = tier.mode == TierMode::kNone ? replica.reader().end() : UploadedFor(tier);
  lag_.Observe(uploaded, replica.last_stable_offset(), config_.upload_interval, Now());
  if (!is_free) return std::nullopt;
  if (MayGainRecords()) return 0;

  facts_ = FactsOf(replica);
  facts_.have_disks_whole_tier = tier.HasRecords() && exit_.DoAllDisksKeep(tier.start());
  const uint64_t waiting_bytes = WaitingBytes(replica);
  step_ = NextTierStep(tier, facts_, LimitsOf(replica), IsUploadDue(replica, waiting_bytes),
                       prefers_upload_);
  if (step_.kind == TierStep::Kind::kNothing) {
    failure_ = absl::OkStatus();
    return std::nullopt;
  }
  const uint64_t bytes =
      step_.kind == TierStep::Kind::kReplaceBackup ? facts_.size_bytes : waiting_bytes;
  return std::min(2 * bytes + kMinObjectBytes, std::max(config_.upload_bytes, kMinObjectBytes));
}

void LedTier::StartChange(size_t bytes) {
  held_bytes_ = bytes;
  change_.emplace(Change(bytes));
  WhenReady(*change_, elected_.executor, lifetime_.Guard([this] { FinishChange(); }));
}

Future<absl::Status> LedTier::Change(size_t bytes) {
  const Replica& replica = *elected_.Find();
  const bool is_outdated = replica.tier().is_outdated;
  if (replica.leader() == nullptr && !is_outdated) {
    CO_RETURN_IF_ERROR(co_await loader_.Load());
    if (IsCurrent()) elected_.replicas.OnLoadedFromTier(elected_.id);
    co_return absl::OkStatus();
  }
  if (!is_outdated && LacksCutCommits(replica))
    co_return co_await LoadCutCommits(replica.tier().pointer);
  const int64_t generation = replica.tier().pointer.generation();
  const TierStep::Kind kind = step_.kind;
  TierChanges changes(elected_, replica.tier().pointer, bytes);
  const bool confirms = MayGainRecords();
  may_commit_ = true;
  auto running = is_outdated ? changes.Adopt()
                 : confirms  ? changes.Confirm()
                             : changes.Run(step_, facts_);
  const TierChanges::Result result = co_await running;
  may_commit_ = !result.ok();
  flush_end_ = std::max(flush_end_, changes.compacted_end());
  prefers_upload_ = kind != TierStep::Kind::kUpload;
  if (!result.ok() || kind == TierStep::Kind::kReplaceBackup || kind == TierStep::Kind::kDropBackup)
    sweeps_.ExpectOrphans(generation);
  if (result.ok()) committed_generation_ = *result;
  co_return result.status();
}

void LedTier::FinishChange() {
  const absl::Status result = change_->Take();
  change_.reset();
  pause_ = result.ok() ? Duration() : std::clamp(pause_ * 2, kFirstPause, kLongestPause);
  not_before_ = Now() + pause_;
  // A single attempt may fail because the log or the leader has changed.
  const bool is_failure = !result.ok() && (bucket::FailureOf(result) || pause_ > kFirstPause);
  if (const Replica* replica = elected_.Find(); replica != nullptr && is_failure && failure_.ok()) {
    LOG(WARNING) << replica->name()
                 << ": cannot update or load its records in the bucket; the broker tries again: "
                 << Describe(result);
  }
  failure_ = is_failure ? result : absl::OkStatus();
  events_.on_changed(held_bytes_);
}

bool LedTier::StartSweep() {
  const PartitionTier& tier = elected_.Find()->tier();
  if (elected_.authority.owner == 0 || tier.is_outdated || tier.pointer.generation() == 0)
    return false;
  const auto due = sweeps_.Observe(tier.pointer, config_.upload_interval / 4, Now());
  if (!due) return false;
  sweep_.emplace(elected_.bucket.Call<absl::Status>(
      elected_.executor, elected_.bucket_id, BucketService::Kind::kChange,
      [id = elected_.id, due = *due](BucketService::Opened& opened) {
        return opened.writers.SweepPartition(id, due.pointer, due.scope);
      }));
  WhenReady(*sweep_, elected_.executor, lifetime_.Guard([this] { FinishSweep(); }));
  return true;
}

void LedTier::FinishSweep() {
  sweep_failure_ = sweep_->Take();
  sweep_.reset();
  sweeps_.Finished(sweep_failure_.ok());
  events_.on_swept();
}

void LedTier::AddTo(v1::UploadReport& report) const {
  const Replica& replica = *elected_.Find();
  const absl::Status& failure = failure_.ok() ? sweep_failure_ : failure_;
  if (!failure.ok()) {
    report.set_failing(report.failing() + 1);
    report.set_failure(ToValidUtf8(absl::StrCat(replica.name(), ": ", failure.message())));
  }
  if (replica.leader() == nullptr) return report.set_loading(report.loading() + 1);
  if (replica.tier().mode == TierMode::kNone) return;
  report.set_lag_bytes(report.lag_bytes() + WaitingBytes(replica));
  AddLag(lag_.Age(Now()), config_.upload_interval, report);
  if (flushes_ == report.flushes() && UploadedFor(replica.tier()) >= flush_end_)
    report.set_flushed(report.flushed() + 1);
}

}  // namespace conclave::broker
