#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_FILE_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_FILE_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/segments/index_view.h"
#include "common/base/fs/file_system.h"

namespace conclave::log {

// A file of sorted entries, which all have the same size. The newest entries stay in memory and are
// written together. A crash may lose them. This is harmless, because a segment checks its indexes
// against the log and can rebuild them. Use this object from one thread at a time; the file may be
// synced on another thread meanwhile.
class IndexFile {
 public:
  // Opens the file, or creates it. An incomplete last entry is removed.
  static absl::StatusOr<std::unique_ptr<IndexFile>> Open(FileSystem& fs, const std::string& path,
                                                         size_t entry_bytes);

  size_t count() const { return (file_->size() + tail_.size()) / entry_bytes_; }

  // Returns the current entries, for reading.
  IndexView View() const { return IndexView(file_, tail_, entry_bytes_); }

  // Adds an entry. It stays in memory and is written later together with others. If a write fails,
  // the next one tries again.
  void Append(std::string_view entry);

  // Writes all entries that are still in memory.
  absl::Status Flush();

  // Removes all entries except the first `count`.
  absl::Status TruncateTo(size_t count);

  const std::shared_ptr<File>& file() const { return file_; }

 private:
  IndexFile(std::shared_ptr<File> file, size_t entry_bytes)
      : file_(std::move(file)), entry_bytes_(entry_bytes) {}

  const std::shared_ptr<File> file_;
  const size_t entry_bytes_;
  std::string tail_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_FILE_H_
