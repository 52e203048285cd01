#include "controller/server/metadata_log.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/error/error.h"

namespace conclave::controller {
namespace {

constexpr uint64_t kMaxResumeEntries = 10'000;
constexpr size_t kMaxResumeBytes = 16 << 20;

// Returns the rules for a controller that cannot know all revocations, because a part of its
// metadata is unreadable.
SecurityMetadata WithUnknownRevocations() {
  v1::RevocationRecord record;
  record.mutable_certificate()->set_id(RevocationList::kUnknownRevocations);
  SecurityMetadata security;
  security.revocations.Edit().Apply(record);
  return security;
}

}  // namespace

absl::StatusOr<v1::CommittedBatch> ParseBatch(const raft::Entry& entry) {
  v1::CommittedBatch committed;
  committed.mutable_position()->set_index(entry.index.value());
  committed.mutable_position()->set_term(entry.term.value());
  if (entry.kind == raft::EntryKind::kData &&
      committed.mutable_batch()->ParseFromString(*entry.data))
    return committed;
  return MakeError(
      v1::CORRUPT_MESSAGE, "entry ", entry.index.value(),
      " of the metadata log cannot be parsed; it may have been written by another version");
}

std::optional<std::vector<v1::CommittedBatch>> BatchesSince(const raft::RaftLog& log,
                                                            MetadataPosition position,
                                                            LogIndex through) {
  if (log.TermAt(position.index) != position.term) return std::nullopt;
  if (through - position.index > kMaxResumeEntries) return std::nullopt;
  std::vector<v1::CommittedBatch> batches;
  size_t bytes = 0;
  for (LogIndex i = position.index + 1; i <= through; ++i) {
    const raft::Entry& entry = log.At(i);
    if (entry.kind != raft::EntryKind::kData) continue;
    bytes += entry.Bytes();
    auto batch = ParseBatch(entry);
    if (!batch.ok() || bytes > kMaxResumeBytes) return std::nullopt;
    batches.push_back(*std::move(batch));
  }
  return batches;
}

SecurityMetadata SecurityBeforeReplay(SecurityMetadata security, const raft::RaftLog& log,
                                      LogIndex applied) {
  if (applied + 1 < log.first_index()) return WithUnknownRevocations();
  for (LogIndex i = applied + 1; i <= log.last_index(); ++i) {
    if (log.At(i).kind != raft::EntryKind::kData) continue;
    const auto entry = ParseBatch(log.At(i));
    // OnCommitted() reports an entry that cannot be parsed, and stops the controller.
    if (!entry.ok()) return WithUnknownRevocations();
    for (const v1::MetadataRecord& record : entry->batch().records()) {
      if (record.has_revocation()) security.revocations.Edit().Apply(record.revocation());
      if (record.has_user() || record.has_acl()) security = security.OnlyRevocations();
    }
  }
  return security;
}

}  // namespace conclave::controller
