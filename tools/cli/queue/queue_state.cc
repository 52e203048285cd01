#include "tools/cli/queue/queue_state.h"

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "tools/redrive/dead_letter_log.h"

namespace conclave::tools {

absl::StatusOr<QueueState> QueueState::Load(AdminSession& session, const std::string& name) {
  const auto group = session.DescribeGroup(name);
  if (group.ok() ? group->type() != kShareGroupType
                 : ErrorCodeOf(group.status()) == v1::GROUP_ID_NOT_FOUND) {
    return MakeError(v1::GROUP_ID_NOT_FOUND, "there is no queue \"", Printable(name),
                     group.ok() ? "\", but a consumer group has this name" : "\"",
                     "; see 'conclave queue list'");
  }
  RETURN_IF_ERROR(group.status());
  ASSIGN_OR_RETURN(const auto progress, session.DescribeShareOffsets(name));
  return QueueState{*group, ShareProgress(progress), session.SettingsOfGroup(name)};
}

std::string QueueState::DeadLetterTopic() const {
  return settings.ok() ? ResolveShareGroupConfig(*settings).dead_letter_topic : "";
}

absl::StatusOr<int64_t> QueueState::CountDeadLetters(AdminSession& session,
                                                     Duration timeout) const {
  RETURN_IF_ERROR(settings.status());
  if (DeadLetterTopic().empty()) return 0;
  DeadLetterLog log(ProgressGroupOf(group.group()), session, timeout);
  RETURN_IF_ERROR(log.Open(DeadLetterTopic()));
  return log.CountLeft();
}

}  // namespace conclave::tools
