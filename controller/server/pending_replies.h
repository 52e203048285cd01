#ifndef CONCLAVE_CONTROLLER_SERVER_PENDING_REPLIES_H_
#define CONCLAVE_CONTROLLER_SERVER_PENDING_REPLIES_H_

#include <cstddef>
#include <deque>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/position.h"

namespace conclave::controller {

// Replies that wait until the entries on which they are based are committed (docs/architecture.md,
// principle 2). Not thread-safe.
class PendingReplies {
 public:
  // Called with OK once the entries are committed, or with an error if the outcome is unknown.
  using Release = absl::AnyInvocable<void(absl::Status)>;

  // Calls `release` once the entry at `position` and all entries before it are committed. Positions
  // must not decrease from call to call.
  void Wait(MetadataPosition position, Release release);

  // Releases the replies that wait for entries up to `index`. After a loss of the leadership, call
  // FailAll() first, because the next leader may have replaced these entries.
  void ReleaseUpTo(LogIndex index);

  // Fails all replies with `status`. Used when this controller has lost the leadership, because the
  // entries may or may not be committed.
  void FailAll(const absl::Status& status);

  bool empty() const { return waiting_.empty(); }
  size_t size() const { return waiting_.size(); }

 private:
  struct Waiting {
    MetadataPosition position;
    Release release;
  };

  std::deque<Waiting> waiting_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_PENDING_REPLIES_H_
