#ifndef CONCLAVE_BROKER_SHARE_PROGRESS_RULES_H_
#define CONCLAVE_BROKER_SHARE_PROGRESS_RULES_H_

#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"

namespace conclave::share {

// The group coordinator changes the stored progress with these functions. It may answer a leader
// only after all its changes so far are committed.

// Gives a partition leader the exclusive right to update the progress, and fences the previous
// holder. Returns false if the partition has had a newer leader. The coordinator must draw a random
// `claim` other than 0 for each request, because the leader epoch is not unique: a leader can claim
// the progress several times in one epoch.
[[nodiscard]] bool ClaimProgress(Progress& progress, LeaderEpoch leader_epoch, ClaimId claim);

enum class UpdateOutcome {
  kStored,   // This or an earlier request has stored the update.
  kFenced,   // The sender must close its SharePartition, and claim the progress again.
  kInvalid,  // The update is malformed, and nothing has changed.
};

[[nodiscard]] UpdateOutcome ApplyUpdate(Progress& progress, const ProgressUpdate& update);

// Lets the group start again at `position`, and revokes the leader's right to store updates. The
// group must be empty. Pending dead letters for records below `position` are still written.
void ResetProgress(Progress& progress, LogPosition position);

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_PROGRESS_RULES_H_
