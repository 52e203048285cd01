#ifndef CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_STATE_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_STATE_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "tools/cli/queue/queue_settings.h"
#include "tools/cli/session/admin_session.h"
#include "tools/inspect/share_progress.h"

namespace conclave::tools {

// What the cluster knows about one queue.
struct QueueState {
  // Returns GROUP_ID_NOT_FOUND if there is no share group with this name.
  static absl::StatusOr<QueueState> Load(AdminSession& session, const std::string& name);

  // Returns the topic for dead letters; empty if there is none, or if the settings are unknown.
  std::string DeadLetterTopic() const;
  // Returns the number of dead letters that no redrive has handled.
  absl::StatusOr<int64_t> CountDeadLetters(AdminSession& session, Duration timeout) const;

  v1::GroupDescription group;
  ShareProgress progress;
  // Reading the settings needs a permission of its own.
  absl::StatusOr<QueueSettings> settings;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_QUEUE_STATE_H_
