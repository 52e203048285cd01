#include "broker/share/session_table.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/types/time.h"

namespace conclave::share {
namespace {

constexpr Duration kHealthyTime = Duration::Seconds(30);
constexpr Duration kMemberRestartTime = Duration::Seconds(10);
constexpr int64_t kReleasesBeforePause = 10;
constexpr Duration kBrokenMemberPause = Duration::Seconds(1);

// Supervisors wait up to five minutes before they restart a process that fails again and again.
constexpr Duration kLongestRestartTime = Duration::Seconds(330);

// A member with a lower result is less likely to be broken. A broken member that restarts is always
// the youngest.
std::pair<int, SessionId> DoubtAbout(SessionId id, const SessionTable::Session& session) {
  const bool fails = session.releases > kReleasesBeforePause;
  // One replaced member may be a repair, but several are probably a loop of restarts.
  if (session.failed_predecessors > 1 && !session.has_accepted) return {fails ? 7 : 6, id};
  if (fails) return {5, {}};
  // A sound member also releases some records, because they are bad.
  if (session.releases > 0) return {session.has_accepted ? 2 : 4, {}};
  if (session.has_accepted) return {0, {}};
  return {session.failed_predecessors == 0 ? 1 : 3, {}};
}

}  // namespace

void SessionTable::Add(SessionId id, Session session, MonotonicTime now) {
  session.failed_predecessors = now < restart_expected_until_ ? failed_members_ : 0;
  session.served_at = now;
  sessions_.emplace(id, session);
  ranked_at_.reset();
}

void SessionTable::Remove(SessionId id, bool has_crashed, MonotonicTime now) {
  const auto removed = sessions_.extract(id);
  ranked_at_.reset();
  if (has_crashed) ExpectMembers(now);
  if (!has_crashed && !(removed && removed.mapped().releases > 0)) return;
  failed_members_ = now < restart_expected_until_ ? failed_members_ + 1 : 1;
  restart_expected_until_ = now + kLongestRestartTime;
}

const SessionTable::Session* SessionTable::Find(SessionId id) const {
  const auto found = sessions_.find(id);
  return found == sessions_.end() ? nullptr : &found->second;
}

void SessionTable::ExpectMembers(MonotonicTime now) {
  members_expected_until_ = now + kMemberRestartTime;
}

void SessionTable::Acknowledged(SessionId id, const Acknowledgement& acknowledgement,
                                MonotonicTime now) {
  using enum Acknowledgement::Type;
  ranked_at_.reset();
  Session& session = sessions_.at(id);
  if (acknowledgement.type == kAccept) {
    session.releases = 0;
    session.has_accepted = true;
    session.healthy_until = now + kHealthyTime;
    session.paused_until = now;
  } else if (acknowledgement.type == kRelease) {
    session.releases += acknowledgement.offsets.size();
    session.healthy_until = now;
    if (session.releases > kReleasesBeforePause && HasHealthyMemberExcept(session.member.key, now))
      session.paused_until = now + kBrokenMemberPause;
  } else if (acknowledgement.type == kReturn && acknowledgement.delay) {
    session.no_suspects_until = now + *acknowledgement.delay;
  } else if (acknowledgement.type == kRenew && session.member.is_worker &&
             acknowledgement.offsets == session.suspect) {
    // The worker knows of the suspect, and asks for records only if it can run them.
    session.suspect = {};
  }
}

bool SessionTable::MayGet(SessionId id, const RetryKind& kind, MonotonicTime now) const {
  const Session& session = sessions_.at(id);
  if (kind.is_suspect && now < session.no_suspects_until) return false;
  if (kind.failed_by.value_or(kNoMember) == kNoMember) return true;
  if (kind.failed_by == session.member.key && now < members_expected_until_) return false;
  for (const SessionId rival : BestTwo(now)) {
    const Session& other = sessions_.at(rival);
    if (other.member.key != kind.failed_by)
      return session.member.key != kind.failed_by &&
             DoubtAbout(id, session) <= DoubtAbout(rival, other);
  }
  return true;
}

bool SessionTable::IsFailingWorker(SessionId id) const {
  const Session& session = sessions_.at(id);
  return session.member.is_worker && session.releases > kReleasesBeforePause;
}

const std::vector<SessionId>& SessionTable::BestTwo(MonotonicTime now) const {
  if (std::exchange(ranked_at_, now) == now) return best_;
  best_.clear();
  for (const auto& [id, session] : sessions_) {
    if (now >= session.active_until) continue;
    best_.push_back(id);
    std::ranges::sort(best_, {},
                      [this](SessionId each) { return DoubtAbout(each, sessions_.at(each)); });
    if (best_.size() > 2) best_.pop_back();
  }
  return best_;
}

bool SessionTable::HasHealthyMemberExcept(MemberKey member, MonotonicTime now) const {
  return std::ranges::any_of(sessions_, [&](const auto& entry) {
    return entry.second.member.key != member && now < entry.second.healthy_until;
  });
}

}  // namespace conclave::share
