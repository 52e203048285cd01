#include "tools/storage/format.h"

#include <sys/stat.h>

#include <filesystem>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "raft/storage/format.h"
#include "raft/storage/rocksdb_log_storage.h"

namespace conclave::tools {
namespace {

absl::Status Refused(const std::string& why) { return MakeError(v1::INVALID_REQUEST, why); }

// Returns true for files that an interrupted FormatStorage() leaves if it had not written the
// identity file yet. The next call checks that a Raft log among them is still unused.
bool MayBeLeftOver(NodeRole role, const std::string& name) {
  if (name == absl::StrCat(kIdentityFileName, kTemporarySuffix)) return true;
  return role == NodeRole::kController &&
         (name == kRaftDirectoryName ||
          name == absl::StrCat(kRaftDirectoryName, raft::RocksDbLogStorage::kTemporarySuffix));
}

// Accepts a directory that does not exist, is empty (the root of a new volume counts as empty), or
// in which an earlier format was interrupted.
absl::Status CheckEmpty(FileSystem& fs, const std::string& directory, NodeRole role) {
  ASSIGN_OR_RETURN(const auto exists, fs.Exists(directory));
  if (!exists) return absl::OkStatus();
  const auto identity = ReadIdentity(fs, directory);
  if (identity.ok()) {
    return Refused(
        absl::StrCat(directory, " is formatted already: it belongs to ", RoleName(identity->role),
                     " ", identity->node_id, " of cluster ", identity->cluster_id.ToString(),
                     ". Nothing was changed; to delete its data, remove the directory first"));
  }
  ASSIGN_OR_RETURN(const auto entries, fs.List(directory));
  for (const DirectoryEntry& entry : entries) {
    if (IsIgnoredEntry(entry.name) || MayBeLeftOver(role, entry.name)) continue;
    return Refused(absl::StrCat(
        directory, " is not empty (", entry.name,
        " is there) and is not formatted. Nothing was changed; choose an empty directory"));
  }
  return absl::OkStatus();
}

DirectoryId DrawDirectoryId(Random& random) {
  const uint64_t high = random.Next();
  return DirectoryId::FromRandom(high, random.Next());
}

// Returns the directory id of this node in the list of initial voters.
absl::StatusOr<DirectoryId> OwnDirectory(const raft::VoterSet& voters, int32_t node_id) {
  for (const auto& member : voters.members()) {
    if (member.key.node == NodeId(node_id)) return member.key.directory;
  }
  return Refused(absl::StrCat("node ", node_id, " is not among the initial voters ",
                              raft::InitialVotersText(voters),
                              "; without --initial-voters it would join as an observer"));
}

absl::StatusOr<DirectoryId> FormatController(const FormatRequest& request, Random& random) {
  const std::string log = JoinPath(request.directory, kRaftDirectoryName);
  if (request.initial_voters.empty()) {
    RETURN_IF_ERROR(raft::FormatObserverLog(log));
    return DrawDirectoryId(random);
  }
  ASSIGN_OR_RETURN(const auto voters, raft::ParseInitialVoters(request.initial_voters));
  const auto directory = OwnDirectory(voters, request.node_id);
  if (!directory.ok()) return directory.status();
  const raft::ReplicaKey self{.node = NodeId(request.node_id), .directory = *directory};
  RETURN_IF_ERROR(raft::FormatVoterLog(log, voters, self));
  return directory;
}

// Checks the request before anything is created.
absl::Status CheckRequest(const FormatRequest& request) {
  if (request.directory.empty()) return Refused("the data directory is missing (--data-dir)");
  if (request.node_id < 0) {
    return Refused(absl::StrCat("a node id must be 0 or more, not ", request.node_id));
  }
  if (request.cluster_id.IsNone()) {
    return Refused(
        "the cluster id is missing; 'conclave node random-id' generates one, which all nodes of "
        "the cluster must have");
  }
  if (request.initial_voters.empty()) return absl::OkStatus();
  if (request.role == NodeRole::kBroker) {
    return Refused("initial voters are only for controllers, not for brokers");
  }
  ASSIGN_OR_RETURN(const auto voters, raft::ParseInitialVoters(request.initial_voters));
  return OwnDirectory(voters, request.node_id).status();
}

// Returns the device of the file system on which `path` is, or would be created.
dev_t DeviceOf(const std::string& path) {
  std::error_code ignored;
  std::filesystem::path existing = std::filesystem::absolute(path, ignored);
  struct stat status = {};
  while (stat(existing.c_str(), &status) != 0 && existing.has_relative_path())
    existing = existing.parent_path();
  return status.st_dev;
}

}  // namespace

absl::StatusOr<Identity> FormatStorage(FileSystem& fs, const FormatRequest& request,
                                       Random& random) {
  RETURN_IF_ERROR(CheckRequest(request));
  RETURN_IF_ERROR(CheckEmpty(fs, request.directory, request.role));
  RETURN_IF_ERROR(CreateDirectories(fs, request.directory));
  ASSIGN_OR_RETURN(const auto lock, LockDirectory(fs, request.directory));
  // Another command may have formatted the directory meanwhile.
  RETURN_IF_ERROR(CheckEmpty(fs, request.directory, request.role));
  Identity identity{.role = request.role,
                    .node_id = request.node_id,
                    .cluster_id = request.cluster_id,
                    .directory_id = DirectoryId()};
  if (request.role == NodeRole::kController) {
    ASSIGN_OR_RETURN(const auto directory, FormatController(request, random));
    RETURN_IF_ERROR(fs.SyncDirectory(request.directory));
    identity.directory_id = directory;
  } else {
    identity.directory_id = DrawDirectoryId(random);
  }
  RETURN_IF_ERROR(WriteIdentity(fs, request.directory, identity));
  return identity;
}

absl::StatusOr<FormatRequest> RequestForSameBroker(FileSystem& fs, const std::string& directory,
                                                   const std::string& existing,
                                                   bool allow_shared_disk) {
  const auto identity = ReadIdentity(fs, existing);
  if (absl::IsNotFound(identity.status())) {
    return Refused(absl::StrCat(existing,
                                " is not formatted. Nothing was changed; --like needs a "
                                "directory that the broker uses already"));
  }
  if (!identity.ok()) return identity.status();
  if (identity->role != NodeRole::kBroker) {
    return Refused(absl::StrCat(
        existing, " belongs to a controller, which has only one directory. Nothing was changed"));
  }
  RETURN_IF_ERROR(CheckEmpty(fs, directory, NodeRole::kBroker));
  for (const std::string& other : {existing, std::string("/")}) {
    if (allow_shared_disk || DeviceOf(directory) != DeviceOf(other)) continue;
    return Refused(absl::StrCat(directory, " is on the same file system as ", other,
                                ", so its disk is probably not mounted. Nothing was changed. Mount "
                                "the disk, or add --allow-shared-disk if this is intended"));
  }
  FormatRequest request;
  request.directory = directory;
  request.node_id = identity->node_id;
  request.cluster_id = identity->cluster_id;
  return request;
}

}  // namespace conclave::tools
