#include "broker/log/segments/segment_swap.h"

#include <optional>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "broker/log/segments/segment.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr char kSwapInfix[] = ".swap-";

struct Swap {
  Offset base;
  Offset end;
};

std::string PathOf(const std::string& directory, const Swap& swap) {
  return absl::StrCat(SegmentPath(directory, swap.base, ".log"), kSwapInfix, swap.end.value());
}

std::optional<Swap> ParseSwapName(const std::string& name) {
  const size_t infix = name.find(kSwapInfix);
  if (infix == std::string::npos) return std::nullopt;
  const auto base = ParseSegmentName(name.substr(0, infix));
  int64_t end = 0;
  if (!base || !absl::SimpleAtoi(name.substr(infix + sizeof(kSwapInfix) - 1), &end)) {
    return std::nullopt;
  }
  return Swap{*base, Offset(end)};
}

// Returns true for the log files and the index files of the segments that `swap` replaces.
bool IsReplaced(const std::string& name, const Swap& swap) {
  if (!name.ends_with(".log") && !name.ends_with(".index") && !name.ends_with(".timeindex")) {
    return false;
  }
  const auto base = ParseSegmentName(name.substr(0, name.rfind('.')) + ".log");
  return base && *base >= swap.base && *base < swap.end;
}

absl::Status FinishSwap(FileSystem& fs, const std::string& directory, const Swap& swap,
                        const std::vector<DirectoryEntry>& entries) {
  // The name of the swap file must be durable before an old segment is deleted.
  RETURN_IF_ERROR(fs.SyncDirectory(directory));
  for (const DirectoryEntry& entry : entries) {
    if (!IsReplaced(entry.name, swap)) continue;
    RETURN_IF_ERROR(fs.RemoveFile(JoinPath(directory, entry.name)));
  }
  // The deletions must be durable before the swap file loses its name.
  RETURN_IF_ERROR(fs.SyncDirectory(directory));
  for (const char* suffix : {".index", ".timeindex"}) {
    const std::string path = SegmentPath(directory, swap.base, suffix);
    // If a crash has lost an index file, the segment rebuilds it.
    const absl::Status status = fs.Rename(path + kCleanedSuffix, path);
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return fs.Rename(PathOf(directory, swap), SegmentPath(directory, swap.base, ".log"));
}

}  // namespace

absl::Status CommitSwap(FileSystem& fs, const std::string& directory, Offset base, Offset end) {
  return fs.Rename(SegmentPath(directory, base, ".log") + kCleanedSuffix,
                   PathOf(directory, {base, end}));
}

absl::Status FinishSwaps(FileSystem& fs, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto entries, fs.List(directory));
  for (const DirectoryEntry& entry : entries) {
    const auto swap = ParseSwapName(entry.name);
    if (!swap) continue;
    RETURN_IF_ERROR(FinishSwap(fs, directory, *swap, entries));
  }
  return absl::OkStatus();
}

absl::Status DiscardSwaps(FileSystem& fs, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto entries, fs.List(directory));
  for (const DirectoryEntry& entry : entries) {
    if (entry.is_directory) continue;
    if (!entry.name.ends_with(kCleanedSuffix) && !ParseSwapName(entry.name)) continue;
    RETURN_IF_ERROR(fs.RemoveFile(JoinPath(directory, entry.name)));
  }
  return absl::OkStatus();
}

}  // namespace conclave::log
