#include "client/share/share_membership.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"
#include "common/base/types/uuid.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::client {
namespace {

// The session of 10 s must have room for a second attempt.
constexpr Duration kHeartbeatTimeout = Duration::Seconds(3);
constexpr Duration kShortestHeartbeatPause = Duration::Milliseconds(100);

bool IsNoMember(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::UNKNOWN_MEMBER_ID || code == v1::FENCED_MEMBER_EPOCH ||
         code == v1::GROUP_ID_NOT_FOUND;
}

absl::Status ExplainHeartbeatError(const absl::Status& error) {
  if (ErrorCodeOf(error) != v1::UNSUPPORTED_VERSION) return error;
  return MakeError(v1::UNSUPPORTED_VERSION,
                   "share groups need the addresses of brokers with Conclave 0.4 or later, "
                   "and feature level 5: ",
                   error.message());
}

}  // namespace

ShareMembership::ShareMembership(const ShareOptions& options, Transport& transport,
                                 Executor& executor, Random random,
                                 std::function<void(const absl::Status&)> changed)
    : options_(options),
      executor_(executor),
      changed_(std::move(changed)),
      caller_({options.bootstrap, kHeartbeatTimeout}, options.group, transport, executor, random) {
  const uint64_t high = random.Next();
  member_id_ = Uuid<ShareMembership>::FromRandom(high, random.Next()).ToString();
}

void ShareMembership::Send(int32_t epoch, absl::AnyInvocable<void(Answer)> done) {
  v1::ShareHeartbeatRequest request;
  request.set_group(options_.group);
  request.set_member_id(member_id_);
  request.set_member_epoch(epoch);
  request.set_reads_all_partitions(true);
  if (epoch == 0) {
    for (const std::string& topic : options_.topics) request.mutable_topics()->add_names(topic);
  }
  caller_.Call<v1::ShareHeartbeatRequest, v1::ShareHeartbeatResponse>(
      share_methods::kShareHeartbeat, std::move(request),
      executor_.clock().Now() + kHeartbeatTimeout, nullptr, std::move(done));
}

void ShareMembership::SendHeartbeat() {
  is_calling_ = true;
  Send(epoch_, [this](Answer answer) { HandleAnswer(answer); });
}

void ShareMembership::HandleAnswer(const Answer& answer) {
  is_calling_ = false;
  has_joined_ |= answer.ok();
  if (left_) return SendLeave();
  Duration pause = kShortestHeartbeatPause;
  std::optional<absl::Status> news;
  if (answer.ok()) {
    if (epoch_ == 0 || answer->has_assignment()) news = absl::OkStatus();
    epoch_ = answer->member_epoch();
    pause = std::max(pause, Duration::Milliseconds(answer->heartbeat_interval_ms()));
  } else if (epoch_ != 0 && IsNoMember(answer.status())) {
    epoch_ = 0;
  } else {
    if (!IsRetriable(answer.status())) pause = kDenialPause;
    news = ExplainHeartbeatError(answer.status());
  }
  timer_ = executor_.PostAfter(pause, lifetime_.Guard([this] { SendHeartbeat(); }));
  if (news) changed_(*news);
}

void ShareMembership::Leave(absl::AnyInvocable<void(absl::Status)> done) {
  left_ = std::move(done);
  executor_.Cancel(timer_);
  // A join that is under way could otherwise arrive after the leave.
  if (!is_calling_) SendLeave();
}

void ShareMembership::SendLeave() {
  if (!has_joined_) return left_(absl::OkStatus());
  Send(-1, [this](Answer answer) {
    left_(IsNoMember(answer.status()) ? absl::OkStatus() : answer.status());
  });
}

}  // namespace conclave::client
