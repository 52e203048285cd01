#include "tools/storage/quorum_recovery.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/identity/stored_level.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "controller/core/recovery/recovered_metadata.h"
#include "raft/storage/rocksdb_log_storage.h"
#include "raft/storage/snapshot_codec.h"
#include "tools/storage/format.h"

namespace conclave::tools {
namespace {

// Brokers and clients refuse metadata with a lower index than they know, and broker epochs are
// indexes. The new log therefore starts far above every index that may have been lost.
constexpr uint64_t kSkippedIndexes = 1'000'000'000;
constexpr uint64_t kMaxFileBytes = uint64_t{2} << 30;

absl::Status RecoveryRefused(const std::string& why) {
  return MakeError(v1::INVALID_REQUEST, why + ". Nothing was changed");
}

absl::StatusOr<StoredMetadata> ReadAs(NodeRole role, FileSystem& fs, const std::string& directory) {
  auto stored = ReadStoredMetadata(fs, directory);
  if (!stored.ok() || stored->identity.role == role) return stored;
  return RecoveryRefused(absl::StrCat(
      directory, " belongs to a ", RoleName(stored->identity.role), ", not to a ", RoleName(role),
      role == NodeRole::kController ? "; name it with --from-broker" : ""));
}

bool HasMetadata(const StoredMetadata& stored) {
  return stored.image.ok() && stored.image->position().index > LogIndex();
}

QuorumId QuorumOf(const StoredMetadata& stored) { return stored.image->history().quorum; }

// A broker has only committed changes, and the source needs all of them. The last entries of a
// controller may have been replaced by a later leader.
bool Covers(const StoredMetadata& source, const StoredMetadata& other) {
  if (other.identity.role == NodeRole::kController && QuorumOf(source) == QuorumOf(other))
    return true;
  return source.image->contents().Continues(other.image->history());
}

// Copies the files of a directory, but not its subdirectories.
absl::Status CopyFiles(FileSystem& fs, const std::string& from, const std::string& to) {
  const auto entries = fs.List(from);
  if (absl::IsNotFound(entries.status())) return absl::OkStatus();
  if (!entries.ok()) return entries.status();
  absl::Status status = CreateDirectories(fs, to);
  for (const DirectoryEntry& entry : *entries) {
    if (!status.ok() || entry.is_directory) continue;
    const auto bytes = ReadWholeFile(fs, JoinPath(from, entry.name), kMaxFileBytes);
    status =
        bytes.ok() ? WriteFileAtomically(fs, JoinPath(to, entry.name), *bytes) : bytes.status();
  }
  return status;
}

// Stores the feature level of `stored` in `directory`, so that older programs refuse to start on
// it.
absl::Status RequireLevelOf(FileSystem& fs, const StoredMetadata& stored,
                            const std::string& directory) {
  ASSIGN_OR_RETURN(FeatureLevel level, ReadStoredLevel(fs, stored.directory, ThisRelease()));
  if (stored.image.ok()) level = std::max(level, stored.image->required_level());
  ASSIGN_OR_RETURN(const FeatureLevel present, ReadStoredLevel(fs, directory, ThisRelease()));
  return level > present ? WriteStoredLevel(fs, directory, level) : absl::OkStatus();
}

// The backup is a complete data directory. Its identity comes last, so an incomplete one is not.
absl::Status BackUp(FileSystem& fs, const StoredMetadata& stored, const std::string& to) {
  for (const char* folder : {kRaftDirectoryName, kSnapshotDirectoryName}) {
    RETURN_IF_ERROR(CopyFiles(fs, JoinPath(stored.directory, folder), JoinPath(to, folder)));
  }
  RETURN_IF_ERROR(RequireLevelOf(fs, stored, to));
  return WriteIdentity(fs, to, stored.identity);
}

// Replaces the log by the snapshot, as a follower does with its leader's snapshot.
absl::Status Install(FileSystem& fs, const std::string& directory, const raft::Snapshot& snapshot,
                     QuorumId quorum) {
  ASSIGN_OR_RETURN(auto log,
                   raft::RocksDbLogStorage::Open(JoinPath(directory, kRaftDirectoryName)));
  if (const auto state = log->Load(); !state.ok()) return state.status();
  RETURN_IF_ERROR(SnapshotDirectory(fs, directory).Save(raft::ToFile(snapshot)));
  raft::Write write;
  write.hard_state = {.term = snapshot.prefix.last.term, .vote = std::nullopt, .quorum = quorum};
  write.remove = snapshot.prefix;
  return log->Append({write});
}

bool HasAccepted(const StoredMetadata& stored, QuorumId quorum) {
  return stored.image.ok() && !HasMetadata(stored) && QuorumOf(stored) == quorum;
}

// Returns INVALID_REQUEST unless `stored` belongs to a broker and `quorum` is new to it.
absl::Status CheckCanAcceptHistory(const StoredMetadata& stored, QuorumId quorum) {
  if (stored.identity.role != NodeRole::kBroker) {
    return RecoveryRefused(stored.directory + " belongs to a controller, not to a broker");
  }
  if (quorum.ToBytes() == stored.identity.cluster_id.ToBytes()) {
    return RecoveryRefused(
        "this is the id of the cluster. The broker's log has the id of the quorum");
  }
  if (HasAccepted(stored, quorum)) {
    return RecoveryRefused("the broker has accepted this quorum already; start the broker");
  }
  if (HasMetadata(stored) && QuorumOf(stored) == quorum) {
    return RecoveryRefused(
        "the broker belongs to this quorum already. If the controllers were restored from older "
        "copies, run 'conclave quorum recover' first, which gives the quorum a new id");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<QuorumRecovery> QuorumRecovery::Prepare(FileSystem& fs,
                                                       const std::vector<std::string>& controllers,
                                                       const std::vector<std::string>& brokers) {
  QuorumRecovery recovery(fs);
  absl::Status status;
  for (const std::string& directory : controllers)
    status.Update(recovery.Add(directory, NodeRole::kController));
  for (const std::string& directory : brokers)
    status.Update(recovery.Add(directory, NodeRole::kBroker));
  if (status.ok())
    status = recovery.ChooseSource(brokers.empty() ? NodeRole::kController : NodeRole::kBroker);
  if (!status.ok()) return status;
  return recovery;
}

absl::Status QuorumRecovery::Add(const std::string& directory, NodeRole role) {
  if (std::ranges::count(directories_, directory, &StoredMetadata::directory) > 0)
    return RecoveryRefused(directory + " is named twice");
  if (const auto identity = ReadIdentity(*fs_, directory);
      identity.ok() && role == NodeRole::kController && identity->role == role) {
    auto lock = LockDirectory(*fs_, directory);
    if (!lock.ok())
      return RecoveryRefused(absl::StrCat("stop controller ", identity->node_id, " first (",
                                          lock.status().message(), ")"));
    locks_.push_back(*std::move(lock));
  }
  auto stored = ReadAs(role, *fs_, directory);
  if (ErrorCodeOf(stored.status()) == v1::STORAGE_ERROR) {
    return RecoveryRefused(absl::StrCat(
        directory,
        " cannot be read. Leave it out, or use a newly formatted directory with --from-broker (",
        stored.status().message(), ")"));
  }
  if (!stored.ok()) return stored.status();
  const ClusterId cluster = stored->identity.cluster_id;
  if (!directories_.empty() && directories_.front().identity.cluster_id != cluster) {
    return RecoveryRefused(absl::StrCat(
        directory, " belongs to cluster ", cluster.ToString(), ", but ",
        directories_.front().directory, " to cluster ",
        directories_.front().identity.cluster_id.ToString(),
        ". Use a controller's directory that is formatted with the cluster id of the brokers"));
  }
  directories_.push_back(*std::move(stored));
  return absl::OkStatus();
}

absl::Status QuorumRecovery::ChooseSource(NodeRole deciding_role) {
  // The order is that of an election (Raft 5.4.1).
  std::vector<const StoredMetadata*> newest_first;
  for (const StoredMetadata& stored : directories_) {
    if (HasMetadata(stored)) newest_first.push_back(&stored);
  }
  std::ranges::stable_sort(newest_first, std::greater(), &StoredMetadata::last);
  std::vector<const StoredMetadata*> deciding = newest_first;
  std::erase_if(deciding,
                [&](const auto* stored) { return stored->identity.role != deciding_role; });
  if (deciding.empty()) {
    return RecoveryRefused(absl::StrCat(
        "none of these ", RoleName(deciding_role),
        "s has readable metadata. Name a broker that has been running with --from-broker. After "
        "accept-history, a broker's old files are in snapshots/before-*"));
  }
  for (const StoredMetadata* candidate : newest_first) {
    if (!std::ranges::all_of(deciding,
                             [&](const auto* other) { return Covers(*candidate, *other); }))
      continue;
    source_ = static_cast<size_t>(candidate - directories_.data());
    return absl::OkStatus();
  }
  const std::string histories =
      absl::StrJoin(deciding, "; ", [](std::string* out, const auto* stored) {
        absl::StrAppend(out, stored->directory, " has ", ToString(stored->image->history()));
      });
  return RecoveryRefused(
      "the histories differ: " + histories +
      ". Name only directories of one history; 'conclave dump metadata' shows their contents");
}

raft::LogPosition QuorumRecovery::FirstPosition() const {
  raft::LogPosition position;
  for (const StoredMetadata& stored : directories_) {
    position.term = std::max(position.term, stored.term + 1);
    position.index = std::max(position.index, stored.last.index + kSkippedIndexes);
  }
  return position;
}

absl::StatusOr<std::string> QuorumRecovery::Execute(QuorumId quorum, WallTime now,
                                                    bool leaves_bucket) {
  const raft::LogPosition position = FirstPosition();
  ASSIGN_OR_RETURN(
      auto contents,
      controller::RecoverMetadata(*source().image, quorum, {position.index, position.term}, now));
  if (leaves_bucket) contents.bucket.SetRecord({});
  // The controller stores its address when it becomes active.
  const Identity& identity = survivor().identity;
  ASSIGN_OR_RETURN(const auto voters,
                   raft::VoterSet::Of({{{NodeId(identity.node_id), identity.directory_id}, ""}},
                                      /*changed=*/true));
  const raft::Snapshot snapshot{
      {position, voters},
      std::make_shared<const std::string>(contents.ToSnapshot().SerializeAsString())};

  const std::string backup = JoinPath(survivor().directory, "before-" + quorum.ToString());
  absl::Status status = BackUp(*fs_, survivor(), backup);
  if (status.ok()) status = RequireLevelOf(*fs_, source(), survivor().directory);
  if (status.ok()) status = Install(*fs_, survivor().directory, snapshot, quorum);
  if (!status.ok()) return status;
  return backup;
}

absl::StatusOr<std::vector<StoredMetadata>> ReadDirectoriesToAccept(
    FileSystem& fs, const std::vector<std::string>& directories, QuorumId quorum) {
  std::vector<StoredMetadata> all;
  for (const std::string& directory : directories) {
    if (std::ranges::count(all, directory, &StoredMetadata::directory) > 0)
      return RecoveryRefused(directory + " is named twice");
    ASSIGN_OR_RETURN(auto stored, ReadStoredMetadata(fs, directory));
    all.push_back(std::move(stored));
    if (all.back().identity.node_id != all.front().identity.node_id ||
        all.back().identity.cluster_id != all.front().identity.cluster_id) {
      return RecoveryRefused(
          absl::StrCat(directory, " and ", directories.front(), " belong to different nodes"));
    }
  }
  const absl::Status of_first = CheckCanAcceptHistory(all.front(), quorum);
  // An earlier command may have been interrupted, or may have named only some of the directories.
  std::erase_if(all, [&](const StoredMetadata& stored) { return HasAccepted(stored, quorum); });
  if (all.empty()) return of_first;
  for (const StoredMetadata& stored : all) RETURN_IF_ERROR(CheckCanAcceptHistory(stored, quorum));
  std::ranges::stable_sort(all, std::greater(), &StoredMetadata::last);
  return all;
}

absl::StatusOr<std::string> AcceptHistory(FileSystem& fs, const std::string& directory,
                                          QuorumId quorum) {
  ASSIGN_OR_RETURN(const auto stored, ReadStoredMetadata(fs, directory));
  RETURN_IF_ERROR(CheckCanAcceptHistory(stored, quorum));
  const auto lock = LockDirectory(fs, directory);
  if (!lock.ok())
    return RecoveryRefused(absl::StrCat("stop broker ", stored.identity.node_id, " first (",
                                        lock.status().message(), ")"));
  SnapshotDirectory snapshots(fs, directory);
  const std::string folder = "before-" + quorum.ToString();
  // Every state of the quorum continues this empty one.
  MetadataContents empty;
  empty.cluster_id = stored.identity.cluster_id;
  empty.history.quorum = quorum;
  absl::Status status = snapshots.MoveInto(folder);
  if (status.ok())
    status = snapshots.Save(
        {LogIndex(), Term(), "",
         std::make_shared<const std::string>(empty.ToSnapshot().SerializeAsString())});
  if (!status.ok()) return status;
  return JoinPath(snapshots.path(), folder);
}

}  // namespace conclave::tools
