#ifndef CONCLAVE_BROKER_PARTITION_READS_FILE_READ_H_
#define CONCLAVE_BROKER_PARTITION_READS_FILE_READ_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/replica.h"

namespace conclave::broker {

// One read from the files of a replica, which completes later. Anything may happen to the replica
// meanwhile; Take() returns the result only if it is still valid. The caller must check itself that
// the replica still has the role that it needs.
//
// Not thread-safe; use it on the shard's executor. Destroying it cancels the read.
template <class Result>
class FileRead {
 public:
  // Runs on an I/O thread, and must own everything that it uses.
  using Work = absl::AnyInvocable<absl::StatusOr<Result>(log::LogReader&)>;

  // Starts the read. `reader` must come from the log of `replica`. `on_done` is called in a later
  // task, when is_done() has become true. It may destroy this object.
  FileRead(ReadScheduler& scheduler, const ReadClient& client, const Replica& replica,
           log::LogReader reader, Work work, ReadScheduler::Task on_done)
      : scheduler_(scheduler),
        incarnation_(replica.incarnation()),
        state_(std::make_shared<State>(State{std::move(reader), absl::StatusOr<Result>()})),
        ticket_(scheduler.Run(
            client,
            [state = state_, work = std::move(work)]() mutable {
              state->result = work(state->reader);
            },
            [this, on_done = std::move(on_done)]() mutable {
              is_done_ = true;
              on_done();
            })) {}
  FileRead(const FileRead&) = delete;
  FileRead& operator=(const FileRead&) = delete;

  bool is_done() const { return is_done_; }

  // Returns the result. Returns nullopt if the log was truncated or replaced, or if the records
  // were deleted or compacted, since the read began. `replica` is the current replica of the
  // partition. Call this once, when is_done(), and in the task that uses the result.
  std::optional<absl::StatusOr<Result>> Take(const Replica& replica) {
    if (replica.incarnation() != incarnation_ ||
        !replica.FinishRead(state_->reader, state_->result.status())) {
      scheduler_.CountOutdated();
      return std::nullopt;
    }
    return std::optional<absl::StatusOr<Result>>(std::in_place, std::move(state_->result));
  }

 private:
  struct State {
    log::LogReader reader;
    absl::StatusOr<Result> result;
  };

  ReadScheduler& scheduler_;
  const uint64_t incarnation_;
  const std::shared_ptr<State> state_;
  bool is_done_ = false;
  const ReadScheduler::Ticket ticket_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_READS_FILE_READ_H_
