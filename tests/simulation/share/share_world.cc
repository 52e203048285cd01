#include "tests/simulation/share/share_world.h"

#include <utility>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress_rules.h"
#include "broker/share/progress_update_queue.h"
#include "broker/share/record_acquisition.h"

namespace conclave::share {
namespace {

constexpr Duration kStep = Duration::Milliseconds(20);
constexpr int kStepsWithFaults = 2000;
constexpr int kMaxStepsWithoutFaults = 100'000;

ShareConfig RandomConfig(Random& random) {
  return {.lock_duration = Duration::Milliseconds(random.Between(200, 3000)),
          .delivery_limit = static_cast<int32_t>(random.Between(1, 6)),
          .retry_delay = Duration::Milliseconds(random.Chance(0.5) ? 0 : 100),
          .max_retry_delay = Duration::Seconds(1),
          .max_locks = random.Between(1, 60),
          .max_unfinished = random.Between(1, 100),
          .has_fair_shares = random.Chance(0.5),
          .has_dead_letters = random.Chance(0.7),
          .allows_renewal = false,
          .stores_locks = random.Chance(0.8)};
}

}  // namespace

ShareWorld::ShareWorld(uint64_t seed)
    : random_(seed),
      config_(RandomConfig(random_)),
      log_(random_.Fork("log")),
      members_(1 + random_.Below(6)) {
  histories_.emplace_back(config_, log_, Offset());
  for (uint32_t key = 2; Member & member : members_)
    member.info = {MemberKey(key++), random_.Chance(0.6)};
}

std::string ShareWorld::Run() {
  for (int i = 0; i < kStepsWithFaults; ++i) {
    if (random_.Chance(0.05)) log_.Append();
    InjectFaults();
    Step();
  }
  has_faults_ = false;
  for (int i = 0; i < kMaxStepsWithoutFaults && progress_.start_offset() < log_.offsets().end; ++i)
    Step();
  members_.clear();
  for (const MonotonicTime end = now_ + ProgressUpdateQueue::kTimeout; now_ <= end;) Step();
  for (QueueHistory& history : histories_) {
    history.CheckEnd();
    if (!history.violation().empty()) return history.violation();
  }
  return has_invalid_update_ ? "a leader sends a malformed update" : "";
}

void ShareWorld::Step() {
  now_ = now_ + kStep;
  while (!messages_.empty() && messages_.begin()->first <= now_)
    messages_.extract(messages_.begin()).mapped()();
  if (current_ == nullptr && random_.Chance(0.2)) Claim();
  for (Leader& leader : leaders_) {
    if (!leader.is_closed) Serve(leader);
  }
  for (Member& member : members_) Work(member);
}

void ShareWorld::InjectFaults() {
  if (random_.Chance(0.004)) log_.Compact();
  if (random_.Chance(0.004)) log_.DeleteOldest();
  if (random_.Chance(0.01)) Disconnect(members_[random_.Below(members_.size())]);
  for (const auto until : {&Member::broken_until, &Member::frozen_until}) {
    if (random_.Chance(0.002))
      members_[random_.Below(members_.size())].*until =
          now_ + Duration::Seconds(random_.Between(1, 8));
  }
  if (random_.Chance(0.0005)) outage_end_ = now_ + Duration::Seconds(random_.Between(1, 8));
  if (random_.Chance(0.005)) {
    if (random_.Chance(0.5)) ++leader_epoch_;
    if (current_ != nullptr && random_.Chance(0.5)) Close(*current_);
    EndLeadership();
  }
  if (random_.Chance(0.0003)) {
    for (Member& member : members_) Disconnect(member);
    const Offset start(random_.Between(0, log_.offsets().end.value()));
    ResetProgress(progress_, {start});
    histories_.push_back(histories_.back().Reset(start));
  }
}

void ShareWorld::Transmit(std::function<void()> arrive) {
  if (has_faults_ && (now_ < outage_end_ || random_.Chance(0.1))) return;
  const int64_t steps = has_faults_ && random_.Chance(0.1) ? random_.Between(2, 100) : 1;
  messages_.emplace(now_ + kStep * steps, std::move(arrive));
}

Now ShareWorld::NowWith(Duration clock_error) const {
  return {now_, WallTime::FromUnixMillis((now_ - MonotonicTime() + clock_error).milliseconds())};
}

void ShareWorld::Claim() {
  Transmit([this, epoch = leader_epoch_, incarnation = incarnation_] {
    if (!ClaimProgress(progress_, epoch, ClaimId(++last_id_))) return;
    Transmit([this, incarnation, progress = progress_, history = &histories_.back()] {
      if (incarnation != incarnation_ || current_ != nullptr) return;
      const Duration error =
          Duration::Seconds(random_.Chance(0.2) ? random_.Between(1, 100'000) : 0);
      leaders_.push_back({progress.claim, *history, error, {config_, progress, NowWith(error)}});
      current_ = &leaders_.back();
    });
  });
}

void ShareWorld::Serve(Leader& leader) {
  const Now now = NowWith(leader.clock_error);
  leader.partition.SetReadable({log_.offsets().begin}, log_.offsets().end);
  if (leader.partition.NextDeadline() <= now_) leader.partition.Tick(now);
  if (auto update = leader.partition.TakeUpdate(now)) leader.update = std::move(update);
  if (leader.update && random_.Chance(0.5)) SendUpdate(leader);
  if (random_.Chance(0.1)) WriteDeadLetters(leader);
  for (const auto& result : leader.partition.TakeResults()) leader.history.Answered(result);
}

void ShareWorld::SendUpdate(Leader& leader) {
  Transmit([this, &leader, update = *leader.update] {
    const UpdateOutcome outcome = ApplyUpdate(progress_, update);
    has_invalid_update_ |= outcome == UpdateOutcome::kInvalid;
    histories_.back().Stored(progress_, now_);
    Transmit([this, &leader, outcome, number = update.number] {
      if (leader.is_closed) return;
      if (outcome != UpdateOutcome::kStored) return Close(leader);
      if (leader.update && leader.update->number == number) leader.update.reset();
      leader.partition.UpdateStored(number);
    });
  });
}

void ShareWorld::WriteDeadLetters(Leader& leader) {
  for (const auto& letters : leader.partition.PendingDeadLetters(random_.Between(1, 20))) {
    Transmit([this, &leader, offsets = letters.offsets] {
      leader.history.DeadLettersCommitted(offsets);
      Transmit([&leader, offsets] {
        if (!leader.is_closed) leader.partition.DeadLettersCommitted(offsets);
      });
    });
  }
}

void ShareWorld::Close(Leader& leader) {
  leader.is_closed = true;
  leader.partition.Close();
  for (const auto& result : leader.partition.TakeResults()) leader.history.Answered(result);
  if (current_ == &leader) EndLeadership();
}

void ShareWorld::EndLeadership() {
  current_ = nullptr;
  ++incarnation_;
}

void ShareWorld::Work(Member& member) {
  if (now_ < member.frozen_until) return;
  const Leader* leader = member.leader;
  if (leader != nullptr && (leader->is_closed || (leader != current_ && random_.Chance(0.05))))
    Disconnect(member);
  if (member.leader == nullptr) {
    if (current_ == nullptr) return;
    member.leader = current_;
    member.session = SessionId(++last_id_);
    member.lost = std::exchange(member.work, {});
    current_->partition.OpenSession(member.session, member.info, NowWith(current_->clock_error));
    current_->history.SessionOpened(member.session, member.info);
    if (member.info.is_worker && random_.Chance(0.7)) RestoreLocks(member);
  }
  if (member.leader == current_ && member.work.size() < 4 && random_.Chance(0.3)) Fetch(member);
  if (!member.work.empty() && random_.Chance(0.3)) Acknowledge(member);
}

void ShareWorld::Fetch(Member& member) {
  Leader& leader = *member.leader;
  const SharePartition::Fetch fetch{member.session, random_.Between(0, 15), random_.Chance(0.5)};
  const auto from = leader.partition.NextRead(fetch, NowWith(leader.clock_error));
  if (!from) return;
  // The read takes time, in which the log and the share partition change.
  Transmit([this, &member, &leader, fetch, read = log_.Read(*from)] {
    if (&leader != current_ || members_.empty()) return;
    for (const Delivery& each :
         leader.partition.Acquire(fetch, read, NowWith(leader.clock_error))) {
      leader.history.Delivered(leader.claim, fetch.session, each, now_);
      member.work.push_back(each);
      if (each.is_suspect && member.info.is_worker && random_.Chance(0.7))
        Send(member, {each.offsets, Acknowledgement::Type::kRunAlone});
    }
  });
}

void ShareWorld::Acknowledge(Member& member) {
  using enum Acknowledgement::Type;
  constexpr Acknowledgement::Type kTypes[] = {kAccept,  kAccept, kAccept, kRelease,
                                              kRelease, kReject, kRenew,  kReturn};
  OffsetRange& work = member.work[random_.Below(member.work.size())].offsets;
  const Acknowledgement acknowledgement{
      work.First(random_.Between(1, 6)),
      now_ < member.broken_until ? kRelease : kTypes[random_.Below(std::size(kTypes))]};
  // Sometimes the member acknowledges the same records again later.
  if (acknowledgement.type != kRenew && random_.Chance(0.95))
    work.begin = acknowledgement.offsets.end;
  std::erase_if(member.work, [](const Delivery& each) { return each.offsets.empty(); });
  Send(member, acknowledgement);
}

void ShareWorld::RestoreLocks(Member& member) {
  Leader& leader = *member.leader;
  for (Delivery each : member.lost) {
    each.offsets = each.offsets.First(1);
    const Acknowledgement renewal{each.offsets, Acknowledgement::Type::kRenew, each.delivery_count};
    leader.partition.Acknowledge(RequestId(), member.session, {&renewal, 1},
                                 NowWith(leader.clock_error));
    for (const auto& result : leader.partition.TakeResults()) {
      if (result.request != RequestId()) {
        leader.history.Answered(result);
      } else if (result.outcome == AcknowledgementResult::Outcome::kConfirmed) {
        leader.history.Restored(leader.claim, member.session, each, now_);
        member.work.push_back(each);
      }
    }
  }
}

void ShareWorld::Send(Member& member, const Acknowledgement& acknowledgement) {
  Leader& leader = *member.leader;
  const RequestId request(++last_id_);
  leader.history.Sent(leader.claim, member.session, request, acknowledgement, now_);
  leader.partition.Acknowledge(request, member.session, {&acknowledgement, 1},
                               NowWith(leader.clock_error));
}

void ShareWorld::Disconnect(Member& member) {
  Leader* leader = std::exchange(member.leader, nullptr);
  if (leader == nullptr || leader->is_closed) return;
  leader->history.SessionClosed(member.session);
  leader->partition.CloseSession(member.session, NowWith(leader->clock_error));
}

}  // namespace conclave::share
