#include "broker/server/process/directory_claims.h"

#include <glog/logging.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/identity/stored_level.h"

namespace conclave::broker {
namespace {

// Tests whether the disk accepts a change. A frozen file system still answers reads and syncs, so
// those are no test. This change needs no free space.
absl::Status TryToWrite(FileSystem& fs, const std::string& path) {
  // Only the owner of a file may change its time, so an error here does not mean that the disk has
  // failed.
  std::error_code ignored;
  std::filesystem::last_write_time(path, std::filesystem::last_write_time(path, ignored), ignored);
  return fs.SyncDirectory(path);
}

absl::StatusOr<DirectoryClaim> Claim(DirectoryClaim claim, BrokerId broker) {
  PosixFileSystem& fs = *claim.fs;
  claim.identity = OpenIdentity(fs, claim.path, NodeRole::kBroker, broker.value());
  if (!claim.identity.ok()) {
    const bool is_foreign = ReadIdentity(fs, claim.path).ok();
    return is_foreign ? absl::StatusOr<DirectoryClaim>(claim.identity.status()) : claim;
  }
  const absl::Status level = ReadStoredLevel(fs, claim.path, ThisRelease()).status();
  if (ErrorCodeOf(level) == v1::UNSUPPORTED_VERSION) return level;
  auto lock = LockDirectory(fs, claim.path);
  if (CauseOf(lock.status()) == v1::Error::LOCKED_BY_ANOTHER_PROCESS) return lock.status();
  if (const absl::Status works = lock.ok() ? TryToWrite(fs, claim.path) : lock.status();
      !works.ok()) {
    claim.identity = works;
    return claim;
  }
  claim.lock = *std::move(lock);
  fs.TieTo(claim.path);
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(claim.path, error);
  claim.total_bytes = error ? 0 : space.capacity;
  if (struct stat info; stat(claim.path.c_str(), &info) == 0) claim.file_system = info.st_dev;
  return claim;
}

absl::Status CheckPair(const DirectoryClaim& first, const DirectoryClaim& second) {
  if (!first.identity.ok() || !second.identity.ok()) return absl::OkStatus();
  const std::string both = absl::StrCat("data.dirs: ", first.path, " and ", second.path);
  if (first.identity->cluster_id != second.identity->cluster_id) {
    return MakeError(v1::INVALID_CONFIG, both, " were formatted for different clusters, ",
                     first.identity->cluster_id.ToString(), " and ",
                     second.identity->cluster_id.ToString(), ". Nothing was changed");
  }
  if (first.identity->directory_id != second.identity->directory_id) return absl::OkStatus();
  return MakeError(
      v1::INVALID_CONFIG,
      both +
          " have the same id, so one is a copy of the other. Remove the copy from "
          "the setting, and format each directory with 'conclave node format-directory'");
}

// Replaces the usual advice to format an empty directory. The disk may only be unmounted, and
// formatting would make the controller treat its replicas as lost.
void AdviseToMount(std::vector<DirectoryClaim>& claims) {
  const auto online =
      std::ranges::find_if(claims, [](const auto& each) { return each.identity.ok(); });
  for (DirectoryClaim& claim : claims) {
    if (ErrorCodeOf(claim.identity.status()) != v1::INVALID_CONFIG) continue;
    claim.identity = MakeError(v1::INVALID_CONFIG, claim.path,
                               " is not formatted, or does not exist. If its disk is not "
                               "mounted, mount it. Format only a new disk: ",
                               "conclave node format-directory --data-dir ",
                               std::filesystem::absolute(claim.path).string(), " --like ",
                               std::filesystem::absolute(online->path).string());
  }
}

}  // namespace

absl::Status CheckDistinctPaths(const std::vector<std::string>& paths) {
  std::vector<std::string> normal;
  for (const std::string& path : paths) {
    std::error_code not_a_link;
    const std::filesystem::path absolute = std::filesystem::absolute(path);
    const std::filesystem::path target = std::filesystem::read_symlink(absolute, not_a_link);
    normal.push_back(((not_a_link ? absolute : absolute.parent_path() / target) / "")
                         .lexically_normal()
                         .string());
  }
  for (size_t i = 0; i < paths.size(); ++i) {
    for (size_t other = 0; other < paths.size(); ++other) {
      if (other == i || !normal[i].starts_with(normal[other])) continue;
      return MakeError(v1::INVALID_CONFIG, "data.dirs: ", paths[i], " is the same directory as ",
                       paths[other], ", or inside it. Name each disk once");
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<DirectoryClaim>> ClaimDirectories(const BrokerConfig& config,
                                                             const PosixFileSystem& fs,
                                                             Duration timeout) {
  RETURN_IF_ERROR(CheckDistinctPaths(config.data_dirs));
  std::vector<DirectoryClaim> claims;
  std::vector<std::future<absl::StatusOr<DirectoryClaim>>> results;
  for (const std::string& path : config.data_dirs) {
    const absl::Status hangs =
        MakeError(v1::STORAGE_ERROR, "the disk of ", path, " does not answer");
    claims.push_back({path, hangs, fs.ForOneOf(config.data_dirs.size()), nullptr});
    std::packaged_task<absl::StatusOr<DirectoryClaim>(DirectoryClaim, BrokerId)> task(&Claim);
    results.push_back(task.get_future());
    // The thread is detached, because it never ends if the disk hangs.
    std::thread(std::move(task), claims.back(), config.broker_id).detach();
  }
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout.nanoseconds());
  for (size_t i = 0; i < claims.size(); ++i) {
    LOG_IF(WARNING, results[i].wait_for(std::chrono::seconds(2)) != std::future_status::ready)
        << "the broker waits for the disk of " << claims[i].path << ", which does not answer";
    if (claims.size() > 1 && results[i].wait_until(deadline) != std::future_status::ready) continue;
    ASSIGN_OR_RETURN(claims[i], results[i].get());
    for (size_t other = 0; other < i; ++other) RETURN_IF_ERROR(CheckPair(claims[other], claims[i]));
  }
  const bool is_any_online =
      std::ranges::any_of(claims, [](const auto& each) { return each.identity.ok(); });
  if (!is_any_online) return claims.front().identity.status();
  AdviseToMount(claims);
  return claims;
}

}  // namespace conclave::broker
