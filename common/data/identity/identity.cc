#include "common/data/identity/identity.h"

#include <charconv>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr char kVersion[] = "1";
constexpr char kLockFileName[] = ".lock";
constexpr char kLostAndFound[] = "lost+found";
constexpr uint64_t kMaxFileBytes = 4096;

std::string Body(const Identity& identity) {
  return absl::StrCat("version=", kVersion, "\n",                           //
                      "role=", RoleName(identity.role), "\n",               //
                      "node.id=", identity.node_id, "\n",                   //
                      "cluster.id=", identity.cluster_id.ToString(), "\n",  //
                      "directory.id=", identity.directory_id.ToString(), "\n");
}

absl::Status Damaged(const std::string& path, const std::string& how) {
  return MakeError(v1::STORAGE_ERROR, path, " is damaged: ", how,
                   ". Without this file it is unknown which node the data belongs to. Nothing was "
                   "changed. Restore the file from a backup. If you do not need the data, move the "
                   "directory away and format an empty one");
}

std::map<std::string, std::string> ParseLines(std::string_view text) {
  std::map<std::string, std::string> values;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    const size_t equals = line.find('=');
    if (equals == std::string_view::npos) continue;
    values[std::string(line.substr(0, equals))] = std::string(line.substr(equals + 1));
  }
  return values;
}

std::optional<NodeRole> ParseRole(const std::string& text) {
  if (text == "controller") return NodeRole::kController;
  if (text == "broker") return NodeRole::kBroker;
  return std::nullopt;
}

absl::StatusOr<Identity> Parse(const std::string& path, const std::string& text) {
  const size_t checksum_at = text.rfind("crc32c=");
  if (checksum_at == std::string::npos) return Damaged(path, "its last line, crc32c, is missing");
  const std::string body = text.substr(0, checksum_at);
  if (text.substr(checksum_at) != absl::StrFormat("crc32c=%08x\n", Crc32c(body))) {
    return Damaged(path, "its checksum does not match");
  }
  std::map<std::string, std::string> values = ParseLines(body);
  if (values["version"] != kVersion) {
    return MakeError(v1::UNSUPPORTED_VERSION, path, " has version ", values["version"],
                     ", but this program supports only version ", kVersion);
  }
  Identity identity;
  const auto role = ParseRole(values["role"]);
  const auto cluster = ClusterId::Parse(values["cluster.id"]);
  const auto directory = DirectoryId::Parse(values["directory.id"]);
  const std::string& id = values["node.id"];
  const auto [end, error] = std::from_chars(id.data(), id.data() + id.size(), identity.node_id);
  if (!role || !cluster || !directory || error != std::errc() || end != id.data() + id.size()) {
    return Damaged(path, "its checksum is correct, but a value is missing or invalid");
  }
  identity.role = *role;
  identity.cluster_id = *cluster;
  identity.directory_id = *directory;
  return identity;
}

// Uses the absolute path, because the operator may run the command in another working directory.
std::string FormatCommand(const std::string& directory, NodeRole role, int32_t node_id) {
  return absl::StrCat("conclave node format-directory --role ", RoleName(role), " --data-dir ",
                      std::filesystem::absolute(directory).string(), " --node-id ", node_id,
                      " --cluster-id <id>",
                      role == NodeRole::kController ? " [--initial-voters <voters>]" : "");
}

// Returns the error for a directory without an identity file. An empty directory has not been
// formatted yet; a directory with data has lost its identity file.
absl::Status Missing(FileSystem& fs, const std::string& directory, NodeRole role, int32_t node_id) {
  const auto entries = fs.List(directory);
  std::string first;
  if (entries.ok()) {
    for (const DirectoryEntry& entry : *entries) {
      if (!IsIgnoredEntry(entry.name) && first.empty()) first = entry.name;
    }
  }
  if (first.empty()) {
    return MakeError(v1::INVALID_CONFIG, directory, " is not formatted (it has no ",
                     kIdentityFileName,
                     "). If its disk is not mounted, mount it. Format only a new disk: ",
                     FormatCommand(directory, role, node_id));
  }
  return MakeError(v1::STORAGE_ERROR, JoinPath(directory, kIdentityFileName),
                   " is missing, but the directory has data (", first,
                   "), so it is unknown which node the data belongs to. Nothing was changed. "
                   "Restore the file from a backup. If you do not need the data, move the "
                   "directory away and format an empty one");
}

}  // namespace

absl::Status WriteIdentity(FileSystem& fs, const std::string& directory, const Identity& identity) {
  const std::string body = Body(identity);
  return WriteFileAtomically(fs, JoinPath(directory, kIdentityFileName),
                             body + absl::StrFormat("crc32c=%08x\n", Crc32c(body)));
}

absl::StatusOr<Identity> ReadIdentity(FileSystem& fs, const std::string& directory) {
  const std::string path = JoinPath(directory, kIdentityFileName);
  ASSIGN_OR_RETURN(const auto text, ReadWholeFile(fs, path, kMaxFileBytes));
  return Parse(path, text);
}

absl::StatusOr<Identity> OpenIdentity(FileSystem& fs, const std::string& directory, NodeRole role,
                                      int32_t node_id) {
  ASSIGN_OR_RETURN(const auto exists, fs.Exists(directory));
  if (!exists) {
    return MakeError(v1::INVALID_CONFIG, "data directory ", directory,
                     " does not exist. If its disk is "
                     "not mounted, mount it; for a new node: ",
                     FormatCommand(directory, role, node_id));
  }
  auto identity = ReadIdentity(fs, directory);
  if (absl::IsNotFound(identity.status())) return Missing(fs, directory, role, node_id);
  if (!identity.ok()) return identity.status();
  if (identity->role != role || identity->node_id != node_id) {
    return MakeError(v1::INVALID_CONFIG, directory, " belongs to ", RoleName(identity->role), " ",
                     identity->node_id, ", but this is ", RoleName(role), " ", node_id, " (",
                     JoinPath(directory, kIdentityFileName),
                     "). Nothing was changed. Start the node to which the directory "
                     "belongs, or set another data.dir for this node");
  }
  return identity;
}

bool IsIgnoredEntry(std::string_view name) {
  return name == "audit" || name == kLockFileName || name == kLostAndFound;
}

absl::StatusOr<std::unique_ptr<FileLock>> LockDirectory(FileSystem& fs,
                                                        const std::string& directory) {
  return fs.Lock(JoinPath(directory, kLockFileName));
}

}  // namespace conclave
