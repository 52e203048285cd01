#include "broker/partition/replica/file_change_runner.h"

#include <memory>

namespace conclave::broker {

Replica* FileChangeRunner::Find(const PartitionId& id, uint64_t incarnation) {
  Replica* replica = run_state_.has_failed() ? nullptr : partitions_.FindReplica(id);
  return replica != nullptr && replica->incarnation() == incarnation ? replica : nullptr;
}

void FileChangeRunner::Offer(Replica& replica) {
  using Lane = FileWorkQueue::Lane;
  if (!run_state_.IsRunning()) return;
  for (const Lane lane : {Lane::kAppends, Lane::kRemovals, Lane::kBackground}) {
    if (replica.file_changes().TryQueue(lane)) Queue(replica, lane);
  }
}

void FileChangeRunner::Queue(const Replica& replica, FileWorkQueue::Lane lane) {
  // Producers wait for this change as they do for a sync.
  const bool is_watched = lane == FileWorkQueue::Lane::kAppends;
  const MonotonicTime started = clock_.Now();
  if (is_watched) disk_.SyncStarted(started);
  const auto was_truncating = std::make_shared<bool>(false);
  Run(
      replica, lane,
      [lane, was_truncating](Replica& queued) {
        *was_truncating = queued.is_truncating();
        return queued.file_changes().Begin(lane);
      },
      [this, is_watched, started, was_truncating](Replica* changed, const absl::Status& result) {
        if (is_watched) disk_.SyncFinished(started, clock_.Now());
        if (changed == nullptr || !*was_truncating || changed->is_truncating()) return;
        if (on_truncated_) on_truncated_(changed->id(), result);
      });
}

void FileChangeRunner::Run(const Replica& replica, FileWorkQueue::Lane lane, Begin begin,
                           Done done) {
  queue_.Add(
      replica.id(), lane,
      FileWorkQueue::Begin([this, id = replica.id(), incarnation = replica.incarnation(),
                            begin = std::move(begin),
                            done = std::move(done)]() mutable -> std::optional<FileWorkQueue::Job> {
        Replica* found = run_state_.IsRunning() ? Find(id, incarnation) : nullptr;
        auto begun = found == nullptr ? std::optional<log::FileChange>() : begin(*found);
        if (!begun.ok() || !*begun) {
          Finish(found, begun.status(), done);
          return std::nullopt;
        }
        const auto change = std::make_shared<log::FileChange>(**std::move(begun));
        return FileWorkQueue::Job{
            [change] { change->Run(); },
            [this, id, incarnation, change, done = std::move(done)]() mutable {
              Replica* changed = Find(id, incarnation);
              Finish(changed, changed == nullptr ? absl::OkStatus() : change->Finish(), done);
            }};
      }));
}

void FileChangeRunner::Finish(Replica* replica, const absl::Status& result, Done& done) {
  if (replica != nullptr && !replica->log().failure().ok())
    run_state_.Fail(replica->log().failure());
  if (replica == nullptr || !run_state_.IsRunning()) return done(nullptr, result);
  replica->appender().waiting().RunReady();
  pending_.Add(*replica);
  done(replica, result);
}

}  // namespace conclave::broker
