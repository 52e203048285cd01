#include "client/group/group_consumer_options.h"

#include <algorithm>

#include "client/base/option_check.h"
#include "common/base/error/status_macros.h"

namespace conclave::client {
namespace {

// Coordinators accept no longer rebalance timeout.
constexpr Duration kMaxRebalanceTimeout = Duration::Seconds(3600);

}  // namespace

Duration RebalanceTimeoutOf(const GroupConsumerOptions& options) {
  return options.rebalance_timeout.value_or(
      std::clamp(options.max_poll_interval, Duration::Seconds(1), kMaxRebalanceTimeout / 2) * 2);
}

absl::Status CheckOptions(const GroupConsumerOptions& options) {
  RETURN_IF_ERROR(CheckOptions(options.consumer));
  return OptionCheck()
      .Require(!options.group.empty(), "group", "not be empty")
      .Milliseconds("session_timeout", options.session_timeout)
      .Positive("max_poll_interval", options.max_poll_interval)
      .Milliseconds("rebalance_timeout", RebalanceTimeoutOf(options))
      .Positive("auto_commit_interval", options.auto_commit_interval)
      .Positive("commit_timeout", options.commit_timeout)
      .status();
}

}  // namespace conclave::client
