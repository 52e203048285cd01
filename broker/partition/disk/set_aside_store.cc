#include "broker/partition/disk/set_aside_store.h"

#include <glog/logging.h>

#include <cstdint>
#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "broker/log/segment.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"

namespace conclave::broker {

namespace {

std::optional<ReplicaReport::SetAside> ParseEntry(const std::string& path,
                                                  const std::string& name) {
  const std::vector<std::string> parts = absl::StrSplit(name, '.');
  if (parts.size() != 4) return std::nullopt;
  const auto id = ParsePartitionId(parts[0]);
  int64_t first = 0;
  int64_t end = 0;
  if (!id || !absl::SimpleAtoi(parts[1], &first) || !absl::SimpleAtoi(parts[2], &end)) {
    return std::nullopt;
  }
  return ReplicaReport::SetAside{*id, Offset(first), Offset(end), JoinPath(path, name)};
}

}  // namespace

absl::Status SetAsideStore::Copy(const PartitionId& id, const log::PartitionLog& log,
                                 Offset first) {
  const Offset end = log.log_end();
  const std::string directory =
      JoinPath(path_, absl::StrCat(ToString(id), ".", first.value(), ".", end.value(), ".",
                                   log.last_epoch().value()));
  RETURN_IF_ERROR(CreateDirectories(fs_, directory));
  Offset& next = unfinished_.try_emplace(directory, first).first->second;
  for (size_t bytes = 0; next < end;) {
    if (bytes >= step_bytes_) {
      return MakeError(v1::NOT_READY,
                       absl::StrCat("the broker is setting records aside in ", directory,
                                    "; it is at offset ", next.value(), " of ", end.value()));
    }
    ASSIGN_OR_RETURN(const auto read, log.Read(next, step_bytes_, end));
    if (read.batches.empty()) break;
    const std::string file = log::SegmentPath(directory, next, ".log");
    RETURN_IF_ERROR(WriteFileAtomically(fs_, file, read.batches.ToString()));
    bytes += read.batches.size();
    next = read.next_offset;
  }
  unfinished_.erase(directory);
  LOG(ERROR) << log.directory() << ": the leader lacks the records at offsets " << first << " to "
             << end.value() - 1 << ", which may have been acknowledged. The broker has set them "
             << "aside in " << directory << "; see 'Records were set aside' in docs/emergencies.md";
  Refresh();
  return absl::OkStatus();
}

void SetAsideStore::Refresh() {
  const auto listed = fs_.List(path_);
  if (!listed.ok() && !absl::IsNotFound(listed.status())) {
    LOG(ERROR) << "cannot list the records that were set aside: " << Describe(listed.status());
    return;
  }
  std::vector<ReplicaReport::SetAside> entries;
  for (const DirectoryEntry& found : listed.value_or(std::vector<DirectoryEntry>())) {
    auto entry = ParseEntry(path_, found.name);
    if (entry && entries.size() < kMaxEntries) entries.push_back(*std::move(entry));
  }
  if (entries == entries_) return;
  entries_ = std::move(entries);
  if (on_change_) on_change_();
}

}  // namespace conclave::broker
