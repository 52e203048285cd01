#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_WATCHED_FILE_SYSTEM_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_WATCHED_FILE_SYSTEM_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/fs/file_system.h"

namespace conclave::control_sim {

// Forwards all calls to another file system, and reports those that may block on the disk. It does
// not report appends, space reservations, or queries for a size, the time of the last write and the
// free space.
class WatchedFileSystem : public FileSystem {
 public:
  using OnBlockingCall = std::function<void(const char* operation, const std::string& path)>;

  // `fs` must outlive this object.
  WatchedFileSystem(FileSystem& fs, OnBlockingCall on_call)
      : fs_(fs), on_call_(std::make_shared<const OnBlockingCall>(std::move(on_call))) {}

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectory(const std::string& path) override {
    return Use("make directory", path).CreateDirectory(path);
  }
  absl::Status SyncDirectory(const std::string& path) override {
    return Use("sync directory", path).SyncDirectory(path);
  }
  absl::Status SyncAll(const std::string& path) override {
    return Use("sync the disk of", path).SyncAll(path);
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    return Use("rename", from).Rename(from, to);
  }
  absl::Status RemoveFile(const std::string& path) override {
    return Use("remove", path).RemoveFile(path);
  }
  absl::Status RemoveDirectory(const std::string& path) override {
    return Use("remove directory", path).RemoveDirectory(path);
  }
  absl::StatusOr<bool> Exists(const std::string& path) override {
    return Use("look for", path).Exists(path);
  }
  absl::StatusOr<std::vector<DirectoryEntry>> List(const std::string& path) override {
    return Use("list", path).List(path);
  }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    return Use("lock", path).Lock(path);
  }
  bool SupportsSyncAll(const std::string& path) override { return fs_.SupportsSyncAll(path); }
  absl::StatusOr<uint64_t> FreeBytes(const std::string& path) override {
    return fs_.FreeBytes(path);
  }
  std::string BootId() override { return fs_.BootId(); }

 private:
  FileSystem& Use(const char* operation, const std::string& path) {
    (*on_call_)(operation, path);
    return fs_;
  }

  FileSystem& fs_;
  // Shared with the open files.
  const std::shared_ptr<const OnBlockingCall> on_call_;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_WATCHED_FILE_SYSTEM_H_
