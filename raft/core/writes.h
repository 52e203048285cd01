#ifndef CONCLAVE_RAFT_CORE_WRITES_H_
#define CONCLAVE_RAFT_CORE_WRITES_H_

#include <deque>
#include <optional>

#include "common/base/types/time.h"
#include "raft/core/types.h"

namespace conclave::raft {

// Tracks the writes that were handed to storage and are not yet durable. Writes become durable in
// the order of their tickets. Not thread-safe.
class WritesInFlight {
 public:
  // The ticket that the next call of `Add` will return.
  WriteTicket next() const { return newest_ + 1; }
  WriteTicket durable() const { return durable_; }
  bool empty() const { return writes_.empty(); }

  // Adds a write. `log_end` is the last index in storage after it. `has_hard_state` says whether it
  // contains a hard state. `now` is when it started to wait.
  WriteTicket Add(LogIndex log_end, bool has_hard_state, MonotonicTime now);

  // Returns the ticket of the last write with a hard state, or nullopt if that write is durable.
  std::optional<WriteTicket> HardStateTicket() const;
  // Returns the ticket of the oldest pending write after which storage has the entry at `index`, or
  // nullopt if there is none.
  std::optional<WriteTicket> TicketFor(LogIndex index) const;
  // Returns the time since which the oldest pending write has been waiting.
  std::optional<MonotonicTime> OldestSince() const;

  // Reports that the log was truncated from `index`. When a pending write completes, only its
  // entries before `index` count as durable.
  void Truncated(LogIndex index);

  // Marks the write `ticket` and all earlier writes as durable. Returns the last index that
  // they made durable, or 0 if no write was pending up to `ticket`. CHECK-fails for a ticket that
  // `Add` never returned.
  LogIndex Complete(WriteTicket ticket);

 private:
  struct Write {
    WriteTicket ticket;
    LogIndex log_end;
    MonotonicTime since;
  };

  WriteTicket newest_;
  WriteTicket durable_;
  WriteTicket hard_state_;
  std::deque<Write> writes_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_WRITES_H_
