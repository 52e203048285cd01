#include "tests/simulation/controllers/watched_file_system.h"

#include "common/base/error/status_macros.h"

namespace conclave::control_sim {

namespace {

class WatchedFile : public File {
 public:
  WatchedFile(std::unique_ptr<File> file,
              std::shared_ptr<const WatchedFileSystem::OnBlockingCall> on_call)
      : file_(std::move(file)), on_call_(std::move(on_call)) {}

  const std::string& path() const override { return file_->path(); }
  uint64_t size() const override { return file_->size(); }
  absl::StatusOr<WallTime> LastWritten() const override { return file_->LastWritten(); }
  absl::Status Append(const Buffer& bytes) override { return file_->Append(bytes); }
  void Reserve(uint64_t bytes) override { file_->Reserve(bytes); }

  void ReleaseReserved() override { Use("release the space of").ReleaseReserved(); }
  absl::StatusOr<std::string> ReadAt(uint64_t offset, size_t length) const override {
    return Use("read").ReadAt(offset, length);
  }
  absl::Status Truncate(uint64_t size) override { return Use("truncate").Truncate(size); }
  absl::Status Overwrite(uint64_t offset, const Buffer& bytes) override {
    return Use("overwrite").Overwrite(offset, bytes);
  }
  absl::Status Rewrite(uint64_t from) override { return Use("rewrite").Rewrite(from); }
  absl::Status Sync() override { return Use("sync").Sync(); }
  void BeginWriteback() override { Use("write back").BeginWriteback(); }
  absl::Status WriteBackInPieces() override { return Use("write back").WriteBackInPieces(); }
  absl::Status WriteBack() override { return Use("write back").WriteBack(); }

 private:
  File& Use(const char* operation) const {
    (*on_call_)(operation, path());
    return *file_;
  }

  const std::unique_ptr<File> file_;
  const std::shared_ptr<const WatchedFileSystem::OnBlockingCall> on_call_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<File>> WatchedFileSystem::Open(const std::string& path,
                                                              OpenMode mode) {
  ASSIGN_OR_RETURN(auto file, Use("open", path).Open(path, mode));
  return std::make_unique<WatchedFile>(std::move(file), on_call_);
}

}  // namespace conclave::control_sim
