#include "broker/server/shards/stray_log_manager.h"

#include <glog/logging.h>

#include <algorithm>
#include <vector>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/types/deletion_reason.h"

namespace conclave::broker {

void StrayLogManager::RefreshIfDue() {
  executor_.CheckCurrent();
  if (executor_.clock().Now() < next_refresh_) return;
  next_refresh_ = MonotonicTime::Never();
  background_.Post([this, known = logs_] {
    executor_.Post([this, logs = Read(known)]() mutable {
      logs_ = std::move(logs);
      is_loaded_ = true;
      next_refresh_ = executor_.clock().Now() + kRefreshInterval;
    });
  });
}

StrayLogManager::Logs StrayLogManager::Read(const Logs& known) const {
  const auto names = directory_->ListStrayLogs();
  if (!names.ok()) {
    LOG_EVERY_T(WARNING, 60) << "cannot list " << prefix_ << ": " << Describe(names.status());
    return known;
  }
  Logs logs;
  for (const std::string& name : *names) {
    const std::string path = prefix_ + ToValidUtf8(name);
    const auto before = known.find(path);
    const auto stray = before != known.end() ? before->second : directory_->DescribeStrayLog(name);
    LOG_IF(WARNING, !stray.ok()) << "cannot examine " << path << ": " << Describe(stray.status());
    logs[path] = stray.value_or(DataDirectory::StrayLog{name, std::nullopt, 0});
  }
  return logs;
}

void StrayLogManager::AddTotals(v1::DirectoryDescription& described) const {
  described.set_stray_log_count(static_cast<int32_t>(logs_.size()));
  for (const auto& [path, stray] : logs_)
    described.set_stray_bytes(described.stray_bytes() + stray.bytes);
}

void StrayLogManager::AddList(v1::DirectoryDescription& described) const {
  std::vector<const Logs::value_type*> largest;
  for (const auto& entry : logs_) largest.push_back(&entry);
  std::ranges::stable_sort(largest, std::greater(),
                           [](const auto* entry) { return entry->second.bytes; });
  largest.resize(std::min(largest.size(), kMaxListed));
  for (const auto* entry : largest) {
    const auto& [path, stray] = *entry;
    v1::StrayLog& listed = *described.add_stray_logs();
    listed.set_path(path);
    listed.set_size_bytes(stray.bytes);
    if (!stray.identity) continue;
    listed.set_topic(ToValidUtf8(stray.identity->topic));
    listed.set_partition(stray.identity->partition.value());
  }
}

void StrayLogManager::Delete(const std::string& path,
                             std::function<void(const absl::Status&)> done) {
  executor_.CheckCurrent();
  LOG(WARNING) << "an operator deletes the stray log " << path
               << " (reason: " << DeletionReason::kRequested << ")";
  background_.Post([this, path, name = logs_.at(path).name, done = std::move(done)] {
    absl::Status deleted =
        directory_->RemoveFromQuarantine(DataDirectory::Quarantine::kStray, name);
    if (deleted.ok()) deleted = directory_->SyncQuarantine(DataDirectory::Quarantine::kStray);
    executor_.Post([this, path, deleted, done] {
      if (deleted.ok()) logs_.erase(path);
      done(deleted);
    });
  });
}

}  // namespace conclave::broker
