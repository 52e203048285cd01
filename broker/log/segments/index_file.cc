#include "broker/log/segments/index_file.h"

#include <glog/logging.h>

#include <utility>

#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr size_t kTailBytes = 4096;

}  // namespace

absl::StatusOr<std::unique_ptr<IndexFile>> IndexFile::Open(FileSystem& fs, const std::string& path,
                                                           size_t entry_bytes) {
  auto file = fs.Open(path, FileSystem::OpenMode::kCreate);
  if (!file.ok()) {
    if (ErrorCodeOf(file.status()) == v1::OUT_OF_RESOURCES) return file.status();
    // Something that cannot be opened is in the place of the index, such as a symbolic link that
    // points to itself. An index can be rebuilt, so remove it.
    if (fs.RemoveFile(path).ok()) {
      LOG(WARNING) << path << " is rebuilt from the log: " << file.status().message();
      file = fs.Open(path, FileSystem::OpenMode::kCreate);
    }
  }
  if (!file.ok()) {
    return MakeError(ErrorCodeOf(file.status()), std::string(file.status().message()),
                     ". The file is an index, which the broker rebuilds if it is "
                     "missing. Move it away, unless the disk has failed");
  }
  const uint64_t stray = (*file)->size() % entry_bytes;
  if (stray != 0) {
    RETURN_IF_ERROR((*file)->Truncate((*file)->size() - stray));
  }
  return std::unique_ptr<IndexFile>(new IndexFile(*std::move(file), entry_bytes));
}

void IndexFile::Append(std::string_view entry) {
  CHECK_EQ(entry.size(), entry_bytes_);
  tail_.append(entry);
  if (tail_.size() < kTailBytes) return;
  if (const absl::Status status = Flush(); !status.ok()) {
    LOG(WARNING) << "index entries cannot be written and stay in memory for now: "
                 << status.message();
  }
}

absl::Status IndexFile::Flush() {
  if (tail_.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(file_->Append(Buffer(tail_)));
  tail_.clear();
  return absl::OkStatus();
}

absl::Status IndexFile::TruncateTo(size_t count) {
  const uint64_t bytes = uint64_t{count} * entry_bytes_;
  if (bytes >= file_->size()) {
    tail_.resize(std::min<uint64_t>(tail_.size(), bytes - file_->size()));
    return absl::OkStatus();
  }
  tail_.clear();
  return file_->Truncate(bytes);
}

}  // namespace conclave::log
