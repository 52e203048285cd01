#include "broker/server/share/record_dispatcher.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>

#include "absl/strings/str_cat.h"
#include "broker/server/share/share_credit.h"
#include "broker/share/acknowledgement.h"
#include "broker/share/record_acquisition.h"
#include "common/base/error/status_macros.h"
#include "conclave/v1/records.pb.h"
#include "conclave/v1/share_session.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

void AddAcquired(const ShareReadResult& run, std::span<const share::Delivery> acquired,
                 ShareDeliveryTarget::Locked& locked) {
  locked.bytes = locked.batches.size();
  for (const share::Delivery& delivery : acquired) {
    v1::AcquiredRecords& range = *locked.delivery.add_acquired();
    range.set_first_offset(delivery.offsets.begin.value());
    range.set_last_offset(delivery.offsets.end.value() - 1);
    range.set_delivery_count(delivery.delivery_count);
    range.set_is_suspect(delivery.is_suspect);
    for (const v1::Record* record : run.RecordsOf(delivery.offsets))
      locked.bytes += (*locked.delivery.add_records() = *record).ByteSizeLong();
  }
}

}  // namespace

void RecordDispatcher::Dispatch(const Replica& leader, share::Now now) {
  CHECK(leadership_.Find() == &leader) << leader.name();
  if (failure_ && failure_->first == leadership_.epoch())
    return events_.on_failure(failure_->second);
  // Below the minimum ISR, the replicas cannot confirm the leadership.
  if (state_.counts().waiting > 0 && leader.leader()->HasMinimumIsr()) ServeWaiting(leader, now);
  if (!problem_.empty() && !state_.IsWaiting(unreadable_)) problem_.clear();
  seen_high_watermark_ = leader.high_watermark();
  runs_.Trim();
  if (!unconfirmed_.empty()) ConfirmLeadership();
}

void RecordDispatcher::ServeWaiting(const Replica& leader, share::Now now) {
  std::vector<share::SessionId> served;
  for (const share::SessionId session : members_.TakeWaiting()) {
    const absl::StatusOr<Turn> turn = Serve(session, leader, now);
    // An error ends the locks of a member, so it reaches only members that have none.
    if (!turn.ok() && !state_.HoldsRecords(session)) {
      members_.Expel(session, turn.status(), now);
    } else if (!turn.ok() || *turn == Turn::kMustWait) {
      members_.Enqueue(session);
    } else if (*turn == Turn::kServed) {
      served.push_back(session);
    }
  }
  for (const share::SessionId session : served) members_.Enqueue(session);
  if (!served.empty() && state_.counts().waiting > 0) events_.on_change();
}

absl::StatusOr<RecordDispatcher::Turn> RecordDispatcher::Serve(share::SessionId session,
                                                               const Replica& leader,
                                                               share::Now now) {
  using enum ShareReadCache::Purpose;
  std::optional<Offset> from = state_.NextRead({session, /*max_records=*/1}, now);
  if (!from) return Turn::kMustWait;
  ShareDeliveryTarget& receiver = *members_.Find(session)->receiver;
  const auto demand = receiver.DemandFor(id_, state_.counts().waiting);
  if (!demand) return Turn::kWantsNothing;
  RETURN_IF_ERROR(receiver.CheckAccess(id_));
  const Offset bucket_end = std::min(leader.reader().local_start(), state_.end_offset());
  if (*from < bucket_end) {
    const Turn turn = ServeFromBucket(session, *demand, bucket_end, leader, now);
    if (turn != Turn::kMustWait) return turn;
    from = state_.NextRead({session, /*max_records=*/1}, now, bucket_end);
    if (!from) return Turn::kMustWait;
  }
  if (now.mono < next_read_) RETURN_IF_ERROR(read_error_);
  const absl::StatusOr<Turn> turn = ReadAndLock(
      session, *demand, *from, *from < state_.end_offset() ? kRetry : kNewRecords, leader, now);
  if (turn.ok()) return *turn;
  next_read_ = now.mono + Duration::Milliseconds(500);
  return read_error_ = turn.status();
}

RecordDispatcher::Turn RecordDispatcher::ServeFromBucket(share::SessionId session,
                                                         const ShareDeliveryTarget::Demand& demand,
                                                         Offset end, const Replica& leader,
                                                         share::Now now) {
  const std::optional<Offset> from = bucket_order_.Next(
      [&](Offset lowest) { return state_.FirstRetry(session, lowest, now); }, end, now.mono);
  if (!from) return Turn::kMustWait;
  const absl::StatusOr<Turn> turn =
      ReadAndLock(session, demand, *from, ShareReadCache::Purpose::kRetryFromBucket, leader, now);
  if (turn.ok()) return *turn;
  // An error would remove the member from the partition, so only problem() reports this one.
  bucket_order_.OnFailed(*from);
  events_.on_change();
  return Turn::kMustWait;
}

absl::StatusOr<RecordDispatcher::Turn> RecordDispatcher::ReadAndLock(
    share::SessionId session, const ShareDeliveryTarget::Demand& demand, Offset from,
    ShareReadCache::Purpose purpose, const Replica& leader, share::Now now) {
  const auto run = runs_.Find(from, demand.decode, purpose);
  if (!run.ok()) {
    const bool is_first = problem_.empty();
    unreadable_ = from;
    problem_ = absl::StrCat("offset ", from.value(), " of ", leader.name(),
                            " waits: ", run.status().message());
    LOG_IF(WARNING, is_first) << "a share group cannot get a record: " << problem_;
    return run.status();
  }
  if (*run == nullptr) {
    members_.Find(session)->receiver->OnReadPending(id_);
    return Turn::kMustWait;
  }
  if ((*run)->decode_error().ok()) return Lock(session, demand, **run, from, leader, now);
  RejectUndecodable(session, **run, leader, now);
  return Turn::kServed;
}

RecordDispatcher::Turn RecordDispatcher::Lock(share::SessionId session,
                                              const ShareDeliveryTarget::Demand& demand,
                                              const ShareReadResult& run, Offset from,
                                              const Replica& leader, share::Now now) {
  const SharePartitionMembers::Member& member = *members_.Find(session);
  std::span<const share::LogBatch> read;
  std::vector<share::Delivery> acquired;
  ShareDeliveryTarget::Locked locked;
  bool knows_last_grant = false;
  demand.credit.Spend([&](ShareCredit::Balance& balance) {
    read = run.From(from, balance.bytes, balance.is_untouched);
    acquired = state_.Acquire(
        {session, balance.records, demand.is_exact, !demand.is_poll || balance.is_untouched}, read,
        now);
    locked.batches = run.BatchesOf(acquired);
    for (const share::Delivery& delivery : acquired) locked.records += delivery.offsets.size();
    balance.records -= locked.records;
    balance.bytes -= static_cast<int64_t>(locked.batches.size());
    if (demand.is_poll && !acquired.empty() && acquired.front().is_suspect) balance.bytes = 0;
    balance.is_untouched &= acquired.empty();
    knows_last_grant = member.woken_at >= balance.granted_at;
  });
  if (read.empty()) return Turn::kWantsNothing;
  // The read may have had only offsets without a record.
  if (acquired.empty())
    return state_.NextRead({session, /*max_records=*/1}, now, from) == from ? Turn::kMustWait
                                                                            : Turn::kServed;
  AddAcquired(run, acquired, locked);
  leader.traffic().CountSent(locked.bytes);
  // These records were appended after the member had asked, and the replicas have acknowledged them
  // just now. That confirms the leadership as well as a separate round does.
  const bool is_confirmed = knows_last_grant && acquired.front().offsets.begin >=
                                                    std::max(member.log_end, seen_high_watermark_);
  member.receiver->OnLocked(id_, is_confirmed ? 0 : round_, std::move(locked));
  if (is_confirmed) {
    member.receiver->OnConfirmed(id_, 0);
  } else {
    unconfirmed_.push_back(session);
  }
  return Turn::kServed;
}

// Otherwise one bad batch would stop the queue. Kafka's clients reject such a batch, too.
void RecordDispatcher::RejectUndecodable(share::SessionId session, const ShareReadResult& run,
                                         const Replica& leader, share::Now now) {
  LOG_IF(WARNING, !std::exchange(has_logged_rejection_, true))
      << leader.name() << ": the broker cannot decode the records at offset " << run.offsets().begin
      << " for a share group, so it rejects them: " << Describe(run.decode_error());
  std::vector<share::Acknowledgement> rejections;
  for (const share::Delivery& delivery :
       state_.Acquire({session, INT32_MAX},
                      run.From(run.offsets().begin, INT64_MAX, /*at_least_one=*/true), now))
    rejections.push_back({delivery.offsets, share::Acknowledgement::Type::kReject, std::nullopt,
                          std::nullopt, std::string(run.decode_error().message())});
  state_.Acknowledge(share::RequestId(), session, rejections, now);
}

void RecordDispatcher::ConfirmLeadership() {
  const auto on_result = [this, round = round_++, epoch = leadership_.epoch(),
                          sessions = std::exchange(unconfirmed_, {})](const absl::Status& status) {
    if (!status.ok()) {
      // A new epoch fails the round even if this broker still leads. Dispatch() finds that out.
      unconfirmed_.insert(unconfirmed_.end(), sessions.begin(), sessions.end());
      failure_ = {epoch, status};
      return events_.on_change();
    }
    for (const share::SessionId session : sessions) {
      const SharePartitionMembers::Member* member = members_.Find(session);
      if (member != nullptr && member->receiver != nullptr)
        member->receiver->OnConfirmed(id_, round);
    }
  };
  leadership_.Confirm(on_result);
}

}  // namespace conclave::broker
