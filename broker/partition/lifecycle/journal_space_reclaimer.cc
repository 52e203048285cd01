#include "broker/partition/lifecycle/journal_space_reclaimer.h"

#include <glog/logging.h>

#include <limits>

#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

constexpr Duration kJournalRetryDelay = Duration::Seconds(10);

}  // namespace

void JournalSpaceReclaimer::Update() {
  executor_.CheckCurrent();
  RequestSyncs();
  if (executor_.clock().Now() >= next_file_at_ && journal_->ClaimNewFile()) {
    AddFile();
  }
}

void JournalSpaceReclaimer::RequestSyncs() {
  std::erase_if(syncing_, [this](const PartitionId& id) {
    Replica* replica = partitions_.FindReplica(id);
    return replica == nullptr || !replica->syncs().is_segment_sync_requested();
  });
  while (syncing_.size() < kMaxSyncs) {
    const auto next = journal_->NextLogToSync(shard_);
    if (!next || syncing_.contains(*next)) return;
    const ReplicaHandle replica(pending_, partitions_.FindReplica(*next));
    if (replica) {
      replica->syncs().RequestSegmentSync();
      syncing_.insert(*next);
    } else if (logs_.IsMoving()) {
      // The log may still need these records.
      return;
    } else {
      // This broker does not have the partition any more.
      journal_->SegmentsSynced(*next, Offset(std::numeric_limits<int64_t>::max()));
    }
  }
}

void JournalSpaceReclaimer::AddFile() {
  next_file_at_ = MonotonicTime::Never();
  io_threads_.RunTask([this, journal = journal_, executor = &executor_] {
    absl::Status added = journal->AddFile();
    executor->Post([this, added = std::move(added)] {
      next_file_at_ = executor_.clock().Now() + (added.ok() ? Duration() : kJournalRetryDelay);
      if (added.ok()) return;
      LOG(ERROR)
          << "cannot add a file to the journal. Until then, the broker syncs the segments of "
          << "each log, which takes longer: " << Describe(added);
    });
  });
}

}  // namespace conclave::broker
