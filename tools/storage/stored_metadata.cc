#include "tools/storage/stored_metadata.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/identity/stored_level.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "raft/storage/rocksdb_log_storage.h"
#include "raft/storage/snapshot_codec.h"
#include "tools/storage/format.h"

namespace conclave::tools {
namespace {

absl::StatusOr<MetadataImage> Replay(const raft::RecoveredState& state,
                                     const std::string& directory) {
  const LogIndex covered = state.snapshot ? state.snapshot->index() : LogIndex();
  if (covered < state.removed.last.index) {
    return MakeError(v1::STORAGE_ERROR, directory,
                     " has no valid snapshot of the metadata up to index ",
                     state.removed.last.index.value());
  }
  auto image =
      state.snapshot ? MetadataImage::FromSnapshot(*state.snapshot->data) : MetadataImage();
  for (const raft::Entry& entry : state.entries) {
    if (!image.ok() || entry.index <= covered || entry.kind != raft::EntryKind::kData) continue;
    v1::MetadataBatch batch;
    absl::Status applied = MakeError(v1::CORRUPT_MESSAGE, "it is not a batch of metadata records");
    if (batch.ParseFromString(*entry.data))
      applied = image->Apply({entry.index, entry.term}, batch);
    if (!applied.ok()) {
      return MakeError(ErrorCodeOf(applied), "entry ", entry.index.value(), " of the log in ",
                       directory, ": ", applied.message());
    }
  }
  return image;
}

// Discards the log if it lacks the snapshot's last entry, as a controller does at its start.
void AddSnapshot(raft::Snapshot snapshot, raft::RecoveredState& state) {
  if (snapshot.index() > state.removed.last.index &&
      std::ranges::count(state.entries, snapshot.prefix.last, &raft::Entry::position) == 0) {
    state.entries.clear();
    state.removed = snapshot.prefix;
  }
  state.snapshot = std::move(snapshot);
}

absl::Status ReadController(const std::optional<SnapshotFile>& file, StoredMetadata& stored) {
  ASSIGN_OR_RETURN(auto log, raft::RocksDbLogStorage::OpenReadOnly(
                                 JoinPath(stored.directory, kRaftDirectoryName)));
  ASSIGN_OR_RETURN(auto state, log->Load());
  if (file) {
    ASSIGN_OR_RETURN(auto snapshot, raft::FromFile(*file));
    AddSnapshot(std::move(snapshot), state);
  }
  stored.last = state.entries.empty() ? state.removed.last : state.entries.back().position();
  stored.term = std::max(state.hard_state.term, stored.last.term);
  stored.voters = state.removed.voters;
  for (const raft::Entry& entry : state.entries) {
    if (entry.kind != raft::EntryKind::kVoters) continue;
    ASSIGN_OR_RETURN(auto voters, raft::VoterSet::Parse(*entry.data));
    stored.voters = std::move(voters);
  }
  stored.image = Replay(state, stored.directory);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<StoredMetadata> ReadStoredMetadata(FileSystem& fs, const std::string& directory) {
  const auto identity = ReadIdentity(fs, directory);
  if (absl::IsNotFound(identity.status())) {
    return MakeError(v1::INVALID_REQUEST, directory, " is not a data directory: it has no ",
                     kIdentityFileName,
                     ". Check the path, or see 'conclave node format-directory --help'");
  }
  if (!identity.ok()) return identity.status();
  RETURN_IF_ERROR(ReadStoredLevel(fs, directory, ThisRelease()).status());
  ASSIGN_OR_RETURN(const auto snapshots, SnapshotDirectory(fs, directory).Read());
  StoredMetadata stored{.directory = directory, .identity = *identity};
  for (const auto& damaged : snapshots.damaged) stored.damage.emplace_back(damaged.why.message());
  if (identity->role == NodeRole::kController) {
    RETURN_IF_ERROR(ReadController(snapshots.newest, stored));
  } else if (const auto& file = snapshots.newest) {
    stored.last = {file->term, file->index};
    stored.term = file->term;
    stored.image = MetadataImage::FromSnapshot(*file->data);
  } else {
    stored.image =
        MakeError(v1::STORAGE_ERROR, directory + " has no valid snapshot of the metadata");
  }
  if (stored.image.ok()) RETURN_IF_ERROR(stored.image->CheckSupportedBy(ThisRelease()));
  return stored;
}

}  // namespace conclave::tools
