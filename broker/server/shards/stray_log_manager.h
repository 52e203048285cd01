#ifndef CONCLAVE_BROKER_SERVER_SHARDS_STRAY_LOG_MANAGER_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_STRAY_LOG_MANAGER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/partition/disk/data_directory.h"
#include "common/base/executor/executor.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Keeps a list of the logs in the folder stray/ of one data directory, and deletes those that an
// operator names.
//
// Not thread-safe; use it on `executor`. It uses the disk only on `background`. Destroy it after
// both have stopped.
class StrayLogManager {
 public:
  static constexpr Duration kRefreshInterval = Duration::Seconds(5);
  static constexpr size_t kMaxListed = 1000;

  // `path` is the absolute path of `directory`.
  StrayLogManager(std::shared_ptr<DataDirectory> directory, const std::string& path,
                  Executor& executor, Executor& background)
      : directory_(std::move(directory)),
        prefix_(path + "/stray/"),
        executor_(executor),
        background_(background) {}

  // Starts to scan stray/ again if the cached list of logs is older than kRefreshInterval.
  void RefreshIfDue();
  // Returns true after the first attempt to read stray/. Until then, the list of logs is empty.
  bool is_loaded() const { return is_loaded_; }
  // Adds the number and the total size of the stray logs to `described`.
  void AddTotals(v1::DirectoryDescription& described) const;
  // Lists the largest stray logs in `described`.
  void AddList(v1::DirectoryDescription& described) const;

  bool Contains(const std::string& path) const { return logs_.contains(path); }
  // Deletes a log for which Contains() is true. Calls `done` on the executor.
  void Delete(const std::string& path, std::function<void(const absl::Status&)> done);

 private:
  // The logs by their absolute paths.
  using Logs = std::map<std::string, DataDirectory::StrayLog>;

  // Scans stray/ on the executor `background`. Stray logs do not change, so it examines only those
  // that are not `known`.
  Logs Read(const Logs& known) const;

  const std::shared_ptr<DataDirectory> directory_;
  const std::string prefix_;
  Executor& executor_;
  Executor& background_;
  Logs logs_;
  bool is_loaded_ = false;
  // The time of the next refresh; Never() while stray/ is being read.
  MonotonicTime next_refresh_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_STRAY_LOG_MANAGER_H_
