#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_VIEW_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_VIEW_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"

namespace conclave::log {

// The entries that an IndexFile had at one moment. A view may be used on any thread, also while the
// index grows. If the index is truncated meanwhile, entries may be wrong or cause a STORAGE_ERROR.
class IndexView {
 public:
  // `tail` contains the entries that follow those in the file.
  IndexView(std::shared_ptr<const File> file, std::string tail, size_t entry_bytes)
      : file_(std::move(file)),
        file_bytes_(file_->size()),
        tail_(std::move(tail)),
        entry_bytes_(entry_bytes) {}

  size_t count() const { return (file_bytes_ + tail_.size()) / entry_bytes_; }

  // Returns the bytes of entry `i`, which must be less than count().
  absl::StatusOr<std::string> Entry(size_t i) const;

  // Returns the number of the last entry for which `before` returns true. `before` must be true for
  // all entries up to some point and false for the rest.
  absl::StatusOr<std::optional<size_t>> LastWhere(
      const std::function<bool(std::string_view entry)>& before) const;

 private:
  std::shared_ptr<const File> file_;
  uint64_t file_bytes_;
  std::string tail_;
  size_t entry_bytes_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_INDEX_VIEW_H_
