#include "client/share/session_ledger.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <functional>

#include "client/base/denial.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

constexpr Duration kPartitionPause = Duration::Milliseconds(200);
constexpr size_t kMaxErrorBytes = 300;

template <class Message>
void SetPartition(const SessionLedger::PartitionKey& partition, Message& message) {
  message.set_topic_id(partition.first.ToBytes());
  message.set_partition(partition.second.value());
}

void SetRecord(int64_t offset, int32_t delivery_count, v1::AcquiredRecords& records) {
  records.set_first_offset(offset);
  records.set_last_offset(offset);
  records.set_delivery_count(delivery_count);
}

}  // namespace

absl::Status SessionLedger::LockLost() {
  return MakeError(v1::INVALID_RECORD_STATE, "the lock of the record has ended");
}

void SessionLedger::SetPartitions(const Partitions& partitions) {
  for (const auto& [key, topic] : partitions_) {
    if (partitions.contains(key)) continue;
    has_locks_to_move_ = true;
    add_at_.erase(key);
    removed_.insert(key);
  }
  for (const auto& [key, topic] : partitions) {
    if (partitions_.contains(key)) continue;
    add_at_[key] = MonotonicTime();
    removed_.erase(key);
  }
  partitions_ = partitions;
}

void SessionLedger::Acknowledge(JobId id, JobOutcome outcome, MonotonicTime deadline,
                                AcknowledgementDone done) {
  Lock& lock = locks_.at(id);
  lock.outcome = outcome;
  lock.deadline = deadline;
  lock.done = std::move(done);
  // The handler may have stopped early, and the leader would still apply a late accept.
  if (lock.state->is_loss_reported && outcome.type() != v1::ACKNOWLEDGE_TYPE_RETURN)
    return Complete(id, LockLost());
  unsent_.insert(id);
}

void SessionLedger::AnnounceAlone(JobId id, MonotonicTime deadline, AcknowledgementDone done) {
  locks_.at(id).deadline = deadline;
  locks_.at(id).done = std::move(done);
  unsent_.insert(id);
}

void SessionLedger::MoveLocks(const std::function<SessionLedger*(const PartitionKey&)>& find) {
  if (!std::exchange(has_locks_to_move_, false)) return;
  for (auto next = locks_.begin(); next != locks_.end();) {
    const auto& [id, lock] = *next++;
    if (Reads(lock.record.first)) continue;
    SessionLedger* target = find(lock.record.first);
    if (lock.is_sent) {
      // The old leader may still confirm the acknowledgement.
      has_locks_to_move_ = true;
    } else if (target == nullptr || !target->current_.emplace(lock.record, id).second) {
      Complete(id, LockLost());
    } else {
      current_.erase(lock.record);
      unsent_.erase(id);
      target->unsent_.insert(id);
      target->locks_.insert(locks_.extract(id));
    }
  }
}

std::optional<v1::ShareSessionRequest> SessionLedger::TakeRequest(std::optional<int32_t> credit,
                                                                  MonotonicTime now) {
  v1::ShareSessionRequest request;
  AddPartitions(request, now);
  for (const JobId id : std::exchange(unsent_, {})) AddAcknowledgement(id, request);
  for (const PartitionKey& key : std::exchange(removed_, {}))
    SetPartition(key, *request.add_removed());
  if (!is_ending_credit_ && !credit && credit_ > 0) {
    is_ending_credit_ = true;
    request.set_ends_credit(true);
  } else if (!is_ending_credit_ && credit.value_or(0) > credit_) {
    request.set_credit(*credit - credit_);
    credit_ = *credit;
  }
  if (request.acknowledgements().empty() && request.ByteSizeLong() == 0) return std::nullopt;
  return request;
}

void SessionLedger::AddPartitions(v1::ShareSessionRequest& request, MonotonicTime now) {
  for (const auto& [key, at] : add_at_) {
    if (at > now) continue;
    v1::ShareSessionPartition& added = *request.add_added();
    SetPartition(key, added);
    for (const JobId id : HeldIn(key)) {
      const Lock& lock = locks_.at(id);
      SetRecord(lock.record.second, lock.delivery_count, *added.add_held());
      // A new leader gives the lock back with the first renewal or acknowledgement.
      unsent_.insert(id);
    }
  }
  std::erase_if(add_at_, [now](const auto& entry) { return entry.second <= now; });
}

void SessionLedger::AddAcknowledgement(JobId id, v1::ShareSessionRequest& request) {
  Lock& lock = locks_.at(id);
  if (lock.is_sent || add_at_.contains(lock.record.first)) return;
  v1::ShareAcknowledgements& message = *request.add_acknowledgements();
  const bool is_renewal = !lock.outcome && !lock.done;
  // Renewals have odd ids.
  message.set_id(id.value() * 2 + (is_renewal ? 1 : 0));
  SetPartition(lock.record.first, message);
  v1::ShareAcknowledgements::Range& range = *message.add_ranges();
  SetRecord(lock.record.second, lock.delivery_count, *range.mutable_records());
  if (is_renewal) return range.set_type(v1::ACKNOWLEDGE_TYPE_RENEW);
  lock.is_sent = true;
  if (!lock.outcome) return range.set_type(v1::ACKNOWLEDGE_TYPE_RUN_ALONE);
  if (!lock.outcome->error().empty())
    range.set_error(lock.outcome->error().substr(0, kMaxErrorBytes));
  range.set_type(lock.outcome->type());
  if (const auto delay = lock.outcome->delay())
    range.set_delay_ms(std::max<int64_t>(0, delay->milliseconds()));
}

void SessionLedger::Apply(v1::ShareSessionResponse response, MonotonicTime now) {
  renewal_interval_ = Duration::Milliseconds(response.lock_duration_ms()) / 3;
  output_.discards_records |= response.discards_records();
  for (const auto& result : response.results()) ApplyResult(result, now);
  for (auto& delivery : *response.mutable_deliveries()) ApplyDelivery(delivery, now);
  if (!response.credit_has_ended()) return;
  credit_ = 0;
  is_ending_credit_ = false;
}

void SessionLedger::ApplyDelivery(v1::ShareDelivery& delivery, MonotonicTime now) {
  credit_ = std::max(0, credit_ - delivery.records_size());
  const PartitionKey key{TopicId::FromBytes(delivery.topic_id()).value_or(TopicId()),
                         PartitionIndex(delivery.partition())};
  // The partition has another leader now, which delivers these records again.
  if (!Reads(key)) return;
  const TopicPartition name{partitions_.at(key), key.second};
  if (absl::Status error = StatusFromError(delivery.error()); !error.ok()) {
    for (const JobId id : HeldIn(key)) {
      if (!IsRetriable(error)) Lose(id);
    }
    add_at_[key] = now + (IsRetriable(error) ? kPartitionPause : kDenialPause);
    output_.partition_errors.emplace_back(name, std::move(error));
    return;
  }
  auto range = delivery.acquired().begin();
  for (v1::Record& record : *delivery.mutable_records()) {
    while (range != delivery.acquired().end() && range->last_offset() < record.offset()) ++range;
    if (range == delivery.acquired().end()) return;
    AddJob(key, std::move(record), *range, now);
  }
}

void SessionLedger::AddJob(const PartitionKey& partition, v1::Record record,
                           const v1::AcquiredRecords& range, MonotonicTime now) {
  const RecordKey position{partition, record.offset()};
  if (const auto found = current_.find(position); found != current_.end()) {
    Lock& old = locks_.at(found->second);
    // The lock had expired, but the job still runs here. It must not start again.
    if (range.is_suspect() && !old.is_sent && old.timestamp_ms == record.timestamp_ms() &&
        old.renew_at != MonotonicTime::Never()) {
      old.delivery_count = range.delivery_count();
      old.renew_at = now;
      return;
    }
    Lose(found->second);
  }
  const JobId id(++output_.last_job_id);
  current_[position] = id;
  Lock lock{position, range.delivery_count(), now + renewal_interval_, now + renewal_interval_ * 3,
            record.timestamp_ms()};
  output_.jobs.push_back({id,
                          {partitions_.at(partition), partition.second},
                          std::move(record),
                          range.delivery_count(),
                          leader_,
                          range.is_suspect(),
                          lock.state});
  locks_.emplace(id, std::move(lock));
}

void SessionLedger::ApplyResult(const v1::ShareAcknowledgementResult& result, MonotonicTime now) {
  const JobId id(result.id() / 2);
  if (!Holds(id)) return;
  absl::Status status = StatusFromError(result.error());
  Lock& lock = locks_.at(id);
  if (result.id() % 2 == 1) return ApplyRenewal(lock, status, now);
  if (!std::exchange(lock.is_sent, false)) return;
  if (IsCurrent(id) && IsRetriable(status) && ErrorCodeOf(status) != v1::REQUEST_TIMED_OUT) {
    // Tick() repeats the request, perhaps at a new leader.
    lock.is_repeated |= !HasNoEffect(ErrorCodeOf(status));
  } else if (IsCurrent(id) && status.ok() && !lock.outcome) {
    output_.results.emplace_back(std::exchange(lock.done, nullptr), std::move(status));
  } else {
    Complete(id, std::move(status));
  }
}

void SessionLedger::ApplyRenewal(Lock& lock, const absl::Status& result, MonotonicTime now) {
  // The duration of the group's locks may have become shorter.
  lock.renew_at =
      std::min(lock.renew_at, now + (result.ok() ? renewal_interval_ : kPartitionPause));
  if (result.ok()) lock.expires_at = now + renewal_interval_ * 3;
  if (ErrorCodeOf(result) == v1::INVALID_RECORD_STATE) lock.expires_at = now;
  lock.state->is_lost = now >= lock.expires_at;
  if (result.ok() || IsRetriable(result) || lock.outcome || !Reads(lock.record.first)) return;
  // The lock may still exist, because the group may only forbid renewals.
  lock.renew_at = MonotonicTime::Never();
  const auto& [partition, offset] = lock.record;
  LOG(WARNING) << "cannot renew the lock of offset " << offset << " of "
               << TopicPartition{partitions_.at(partition), partition.second}
               << ", so another worker may get the job: " << Describe(result);
}

void SessionLedger::StreamEnded() {
  credit_ = 0;
  is_ending_credit_ = false;
  removed_.clear();
  for (const auto& [key, topic] : partitions_) add_at_.try_emplace(key);
  for (auto next = locks_.begin(); next != locks_.end();) {
    auto& [id, lock] = *next++;
    lock.is_repeated |= std::exchange(lock.is_sent, false);
    if (!IsCurrent(id)) Complete(id, LockLost());
  }
}

void SessionLedger::Tick(MonotonicTime now) {
  for (auto next = locks_.begin(); next != locks_.end();) {
    auto& [id, lock] = *next++;
    const bool needs_result = lock.outcome || lock.done;
    if (now >= lock.expires_at) lock.state->is_lost = true;
    if (needs_result && !lock.is_sent) unsent_.insert(id);
    if (!needs_result && lock.renew_at <= now) {
      lock.renew_at = now + renewal_interval_;
      unsent_.insert(id);
    } else if (needs_result && lock.deadline <= now) {
      Complete(id, MakeError(v1::REQUEST_TIMED_OUT, "broker ", leader_.value(),
                             " has not confirmed the acknowledgement in time"));
    }
  }
}

bool SessionLedger::IsQuiet() const {
  return credit_ == 0 && std::ranges::none_of(locks_, [](const auto& entry) {
           return entry.second.outcome.has_value();
         });
}

std::vector<JobId> SessionLedger::HeldIn(const PartitionKey& partition) const {
  std::vector<JobId> ids;
  for (auto each = current_.lower_bound({partition, INT64_MIN});
       each != current_.end() && each->first.first == partition; ++each) {
    ids.push_back(each->second);
  }
  return ids;
}

bool SessionLedger::IsCurrent(JobId id) const {
  const auto found = current_.find(locks_.at(id).record);
  return found != current_.end() && found->second == id;
}

void SessionLedger::Lose(JobId id) {
  const Lock& lock = locks_.at(id);
  current_.erase(lock.record);
  if (!lock.is_sent) Complete(id, LockLost());
}

void SessionLedger::Complete(JobId id, absl::Status status) {
  Lock& lock = locks_.at(id);
  if (!status.ok() && lock.is_repeated) {
    status = MakeError(v1::NETWORK_EXCEPTION,
                       "the stream broke or the leader changed, so it is unknown whether the "
                       "acknowledgement is stored");
  }
  lock.state->is_lost = !status.ok();
  if (lock.done) output_.results.emplace_back(std::move(lock.done), std::move(status));
  if (IsCurrent(id)) current_.erase(lock.record);
  unsent_.erase(id);
  locks_.erase(id);
}

}  // namespace conclave::client
