#include "broker/log/segments/index_view.h"

#include <glog/logging.h>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {

absl::StatusOr<std::string> IndexView::Entry(size_t i) const {
  CHECK_LT(i, count());
  const uint64_t at = i * entry_bytes_;
  if (at >= file_bytes_) return tail_.substr(at - file_bytes_, entry_bytes_);
  auto bytes = file_->ReadAt(at, entry_bytes_);
  if (bytes.ok() && bytes->size() != entry_bytes_) {
    return MakeError(v1::STORAGE_ERROR, file_->path(), " was truncated while it was read");
  }
  return bytes;
}

absl::StatusOr<std::optional<size_t>> IndexView::LastWhere(
    const std::function<bool(std::string_view entry)>& before) const {
  size_t low = 0;
  size_t high = count();
  while (low < high) {
    const size_t middle = low + (high - low) / 2;
    ASSIGN_OR_RETURN(const auto entry, Entry(middle));
    if (before(entry)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  if (low == 0) return std::nullopt;
  return low - 1;
}

}  // namespace conclave::log
