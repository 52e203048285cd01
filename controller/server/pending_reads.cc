#include "controller/server/pending_reads.h"

#include <utility>

namespace conclave::controller {

raft::ReadContext PendingReads::Add(PendingReplies::Release release) {
  return unconfirmed_.emplace(raft::ReadContext(++last_context_), std::move(release)).first->first;
}

void PendingReads::Resolve(raft::ReadContext context, const absl::StatusOr<LogIndex>& index,
                           LogIndex applied) {
  auto read = unconfirmed_.extract(context);
  if (read.empty()) return;
  if (!index.ok() || *index <= applied) return read.mapped()(index.status());
  confirmed_.emplace(*index, std::move(read.mapped()));
}

void PendingReads::ReleaseUpTo(LogIndex applied) {
  while (!confirmed_.empty() && confirmed_.begin()->first <= applied)
    confirmed_.extract(confirmed_.begin()).mapped()(absl::OkStatus());
}

}  // namespace conclave::controller
