#include "tools/cluster/cluster_registry.h"

#include <poll.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "tools/cluster/cluster_file.h"

namespace conclave::tools {
namespace {

constexpr char kFileName[] = "clusters";
constexpr char kLockFileName[] = "clusters.lock";
constexpr uint64_t kMaxRegistryBytes = 1 << 20;
constexpr Duration kLockTimeout = Duration::Seconds(10);
constexpr int kLockPollMs = 20;

}  // namespace

ClusterRegistry::ClusterRegistry(FileSystem& fs, std::string directory)
    : fs_(fs), directory_(std::move(directory)) {}

std::string ClusterRegistry::UserDirectory() {
  // The XDG specification requires that relative paths are ignored.
  const char* state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && state[0] == '/') return JoinPath(state, "conclave");
  const char* home = std::getenv("HOME");
  if (home == nullptr || home[0] != '/') return "";
  return JoinPath(home, ".local/state/conclave");
}

absl::Status ClusterRegistry::CheckDirectory() const {
  if (!directory_.empty()) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, "neither XDG_STATE_HOME nor HOME is set");
}

absl::StatusOr<std::vector<std::string>> ClusterRegistry::List() const {
  RETURN_IF_ERROR(CheckDirectory());
  const auto text = ReadWholeFile(fs_, JoinPath(directory_, kFileName), kMaxRegistryBytes);
  std::vector<std::string> clusters;
  if (absl::IsNotFound(text.status())) return clusters;
  if (!text.ok()) return text.status();
  for (const absl::string_view line : absl::StrSplit(*text, '\n', absl::SkipEmpty())) {
    std::string cluster;
    if (!absl::CUnescape(line, &cluster)) continue;
    const auto exists = fs_.Exists(JoinPath(cluster, kClusterFileName));
    // A directory that this user may not read any more is kept: its cluster may still exist.
    if (!exists.ok() || *exists) clusters.push_back(std::move(cluster));
  }
  return clusters;
}

absl::StatusOr<std::unique_ptr<FileLock>> ClusterRegistry::Lock() const {
  RETURN_IF_ERROR(CheckDirectory());
  RETURN_IF_ERROR(CreateDirectories(fs_, directory_));
  const std::string path = JoinPath(directory_, kLockFileName);
  // If the file can be opened but not locked, another command holds the lock.
  const auto file = fs_.Open(path, FileSystem::OpenMode::kCreate);
  if (!file.ok()) return file.status();
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + kLockTimeout;
  for (;;) {
    auto lock = fs_.Lock(path);
    if (lock.ok() || clock.Now() >= deadline) return lock;
    poll(nullptr, 0, kLockPollMs);
  }
}

absl::StatusOr<bool> ClusterRegistry::Add(const std::string& cluster) const {
  ASSIGN_OR_RETURN(auto clusters, List());
  // A directory has only one entry, even if symbolic links lead to it.
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(cluster, error);
  if (error) {
    return MakeError(v1::STORAGE_ERROR, "resolve ", cluster, ": ", error.message());
  }
  if (std::find(clusters.begin(), clusters.end(), path.string()) != clusters.end()) return false;
  clusters.push_back(path.string());
  std::string text;
  for (const std::string& one : clusters) {
    absl::StrAppend(&text, absl::Utf8SafeCHexEscape(one), "\n");
  }
  RETURN_IF_ERROR(WriteFileAtomically(fs_, JoinPath(directory_, kFileName), text));
  return true;
}

}  // namespace conclave::tools
