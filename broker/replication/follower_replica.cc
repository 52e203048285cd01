#include "broker/replication/follower_replica.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::replication {
namespace {

constexpr size_t kMaxUnacknowledgedBytes = size_t{1} << 20;

}  // namespace

FollowerReplica::FollowerReplica(LeaderEpoch leader_epoch, FetchSession last_session,
                                 Offset high_watermark, FollowerLog& log)
    : leader_epoch_(leader_epoch),
      session_(last_session),
      high_watermark_(std::min(high_watermark, log.position().end)),
      log_(log) {}

FollowerReplica::Position FollowerReplica::Begin() {
  ++session_;
  open_ = true;
  agreed_ = false;
  requested_full_copy_ = log_.needs_full_copy();
  acknowledged_.reset();
  round_ = Round();
  tombstones_expired_below_ = Offset();
  return {session_,          leader_epoch_,    log_.position(),
          log_.last_epoch(), log_.log_start(), requested_full_copy_};
}

bool FollowerReplica::IsCurrent(FetchSession session, LeaderEpoch leader_epoch) const {
  return open_ && session == session_ && leader_epoch == leader_epoch_;
}

FollowerReplica::Next FollowerReplica::OnData(FetchSession session, LeaderEpoch leader_epoch,
                                              const Data& data) {
  if (!IsCurrent(session, leader_epoch)) return Dropped{};
  // The leader sends data only after it has found that both logs agree. From now on its high
  // watermark applies to this log.
  agreed_ = true;
  absl::Status stored = log_.ExpectRemovedTombstones(data.tombstones_removed_below);
  if (stored.ok() && !data.batches.empty()) stored = log_.Append(data.batches);
  if (!stored.ok()) return OnAppendFailed(session, leader_epoch, data, stored);
  unacknowledged_bytes_ += data.batches.size();
  high_watermark_ = std::max(high_watermark_, std::min(data.high_watermark, log_.position().end));
  round_ = std::max(round_, data.round);
  // Never delete records that are not known to be committed.
  log_.RemoveBefore(std::min(data.log_start, high_watermark_));
  return Nothing{};
}

FollowerReplica::Next FollowerReplica::OnAppendFailed(FetchSession session,
                                                      LeaderEpoch leader_epoch, const Data& data,
                                                      const absl::Status& why) {
  if (!IsCurrent(session, leader_epoch)) return Dropped{};
  open_ = false;
  // The disk may be full. Deleting what the leader has deleted can free the missing space.
  log_.RemoveBefore(std::min(data.log_start, high_watermark_));
  return Stopped{why};
}

FollowerReplica::Next FollowerReplica::OnBeginAt(FetchSession session, LeaderEpoch leader_epoch,
                                                 const BeginAt& begin,
                                                 const v1::RememberedProducers& producers) {
  if (!IsCurrent(session, leader_epoch)) return Dropped{};
  if (requested_full_copy_) {
    open_ = false;
    return Replace{};
  }
  const Offset log_start = std::max(begin.first_batch, begin.log_start);
  const bool has_missed_tombstones = log_.position().end < begin.tombstones_removed_below;
  if (log_start < high_watermark_ && !has_missed_tombstones) {
    // An unclean election has made the logs differ, and the leader's disk no longer has the epoch
    // in which that happened. The truncation sets all records aside, and the next session resets
    // the log.
    return OnDivergence(session, leader_epoch, {kNoEpoch, begin.first_batch});
  }
  open_ = false;
  log_.BeginReset(begin.first_batch, producers, begin.epoch_before);
  return Truncating{};
}

FollowerReplica::Next FollowerReplica::OnDivergence(FetchSession session, LeaderEpoch leader_epoch,
                                                    EpochEnd leader_end) {
  if (!IsCurrent(session, leader_epoch)) return Dropped{};
  const Offset before = log_.position().end;
  // The leader's log has none of this log's epochs after `leader_end.epoch`, so their records are
  // removed. If the logs still differ, the next fetch session truncates further.
  const EpochEnd ours = log_.EndOfEpoch(leader_end.epoch);
  const Offset cut = std::min({leader_end.end, ours.end, before});
  if (cut == before && ours.epoch == log_.last_epoch() && ours.epoch == leader_end.epoch) {
    open_ = false;
    return Stopped{MakeError(v1::UNKNOWN_SERVER_ERROR,
                             "the leader reports that the logs differ after offset ",
                             leader_end.end.value(), " of epoch ", leader_end.epoch.value(),
                             ", but this log ends there")};
  }
  open_ = false;
  log_.BeginTruncation(cut);
  return Truncating{};
}

void FollowerReplica::OnTruncated() {
  // The leader deletes only committed records, so everything below its log start is committed.
  high_watermark_ = std::max(high_watermark_, log_.local_start());
  // The log is truncated below the high watermark only if the leader lacks committed records, for
  // example after an unclean election. The next records at these offsets are not committed yet.
  high_watermark_ = std::min(high_watermark_, log_.position().end);
}

FollowerReplica::Next FollowerReplica::OnRefused(FetchSession session, LeaderEpoch leader_epoch,
                                                 const absl::Status& why) {
  if (!IsCurrent(session, leader_epoch)) return Dropped{};
  open_ = false;
  agreed_ = false;
  return Stopped{why};
}

bool FollowerReplica::IsNews(Ack ack) const {
  if (!acknowledged_) return true;
  // Unsynced records that do not count yet are reported together with the next durable offset,
  // which saves a message for each batch. But report them if there are many, so that the leader
  // sees progress during a slow sync.
  if (!log_.counts_unsynced() && unacknowledged_bytes_ < kMaxUnacknowledgedBytes)
    ack.log.end = acknowledged_->log.end;
  return ack != *acknowledged_;
}

std::optional<FollowerReplica::Ack> FollowerReplica::TakeAck() {
  if (!open_ || !agreed_) return std::nullopt;
  const Ack ack{session_,         leader_epoch_,     log_.position(),          round_,
                log_.log_start(), log_.kept_start(), tombstones_expired_below_};
  if (!IsNews(ack)) return std::nullopt;
  unacknowledged_bytes_ = 0;
  return acknowledged_ = ack;
}

}  // namespace conclave::replication
