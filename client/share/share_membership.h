#ifndef CONCLAVE_CLIENT_SHARE_SHARE_MEMBERSHIP_H_
#define CONCLAVE_CLIENT_SHARE_SHARE_MEMBERSHIP_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/group/coordinator_caller.h"
#include "client/share/share_options.h"
#include "common/base/executor/lifetime.h"
#include "conclave/v1/share.pb.h"

namespace conclave::client {

// Keeps a member in its share group with heartbeats, and joins again if the coordinator has removed
// it. All methods and callbacks run on the executor.
class ShareMembership {
 public:
  // Calls `changed` with OK after a join or a new assignment, and with the error of each failed
  // heartbeat. All references must outlive this object.
  ShareMembership(const ShareOptions& options, Transport& transport, Executor& executor,
                  Random random, std::function<void(const absl::Status&)> changed);
  ~ShareMembership() { executor_.Cancel(timer_); }

  const std::string& member_id() const { return member_id_; }
  // Returns true if the member has joined at least once.
  bool has_joined() const { return has_joined_; }

  // These methods join and leave the group. Call each at most once. Leave() takes a few seconds at
  // most.
  void Join() { SendHeartbeat(); }
  void Leave(absl::AnyInvocable<void(absl::Status)> done);

 private:
  using Answer = absl::StatusOr<v1::ShareHeartbeatResponse>;

  void Send(int32_t epoch, absl::AnyInvocable<void(Answer)> done);
  void SendHeartbeat();
  void HandleAnswer(const Answer& answer);
  void SendLeave();

  const ShareOptions& options_;
  Executor& executor_;
  const std::function<void(const absl::Status&)> changed_;
  CoordinatorCaller caller_;
  std::string member_id_;
  int32_t epoch_ = 0;
  bool has_joined_ = false;
  bool is_calling_ = false;
  absl::AnyInvocable<void(absl::Status)> left_;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_SHARE_MEMBERSHIP_H_
