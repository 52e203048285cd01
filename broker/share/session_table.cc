#include "broker/share/session_table.h"

#include <algorithm>
#include <cstdint>

#include "common/base/types/time.h"

namespace conclave::share {
namespace {

constexpr Duration kHealthyTime = Duration::Seconds(30);
constexpr Duration kMemberRestartTime = Duration::Seconds(10);
constexpr int64_t kReleasesBeforePause = 10;
constexpr Duration kBrokenMemberPause = Duration::Seconds(1);

}  // namespace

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
  Session& session = sessions_.at(id);
  if (acknowledgement.type == kAccept) {
    session.releases = 0;
    session.healthy_until = now + kHealthyTime;
    session.paused_until = now;
  } else if (acknowledgement.type == kRelease) {
    session.releases += acknowledgement.offsets.size();
    session.healthy_until = now;
    if (session.releases > kReleasesBeforePause && HasHealthyMemberExcept(session.member.key, now))
      session.paused_until = now + kBrokenMemberPause;
  } else if (acknowledgement.type == kReturn && acknowledgement.delay) {
    session.no_suspects_until = now + *acknowledgement.delay;
  }
}

bool SessionTable::MayGet(SessionId id, const RetryKind& kind, MonotonicTime now) const {
  const Session& session = sessions_.at(id);
  if (kind.is_suspect && now < session.no_suspects_until) return false;
  if (!kind.failed_by) return true;
  if (kind.failed_by == session.member.key) {
    return now >= members_expected_until_ && std::ranges::all_of(sessions_, [&](const auto& entry) {
             return entry.second.member.key == session.member.key;
           });
  }
  return now < session.healthy_until || !HasHealthyMemberExcept(*kind.failed_by, now);
}

bool SessionTable::HasHealthyMemberExcept(MemberKey member, MonotonicTime now) const {
  return std::ranges::any_of(sessions_, [&](const auto& entry) {
    return entry.second.member.key != member && now < entry.second.healthy_until;
  });
}

}  // namespace conclave::share
