#ifndef CONCLAVE_TOOLS_CLI_CONSUME_MISSED_RECORDS_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_MISSED_RECORDS_H_

#include "absl/status/status.h"
#include "client/consumer/consumer_options.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"

namespace conclave::tools {

// Notes whether records were deleted before a consumer could read them. `consume --exit-at-end`
// must then fail, because its output is incomplete. Thread-safe.
class MissedRecords {
 public:
  void Add(const client::ConsumerEvent& event) {
    using Kind = client::ConsumerEvent::Kind;
    const bool has_new_topic =
        event.kind == Kind::kReset && ErrorCodeOf(event.status) == v1::UNKNOWN_TOPIC_ID;
    if (event.kind != Kind::kSkipped && !has_new_topic) return;
    const MutexLock lock(mutex_);
    first_.Update(
        MakeError(ErrorCodeOf(event.status), "the output is incomplete: ", event.status.message()));
  }

  // Returns the error for the first loss; OK if there was none.
  absl::Status ToStatus() {
    const MutexLock lock(mutex_);
    return first_;
  }

 private:
  Mutex mutex_;
  absl::Status first_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_MISSED_RECORDS_H_
