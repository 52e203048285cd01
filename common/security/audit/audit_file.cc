#include "common/security/audit/audit_file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/process/file_descriptor.h"

namespace conclave::security {
namespace {

constexpr int kOldAuditFiles = 9;

absl::Status AuditFileError(const std::string& path) {
  return MakeError(v1::STORAGE_ERROR, "cannot write the audit log ", path, ": ",
                   std::generic_category().message(errno));
}

absl::Status RotateAuditFiles(const std::string& path) {
  for (int number = kOldAuditFiles; number >= 1; --number) {
    const std::string from = number == 1 ? path : absl::StrCat(path, ".", number - 1);
    if (std::rename(from.c_str(), absl::StrCat(path, ".", number).c_str()) != 0 &&
        errno != ENOENT) {
      return AuditFileError(from);
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status AuditFile::Open() {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), error);
  if (error && std::filesystem::path(path_).has_parent_path()) {
    return MakeError(v1::STORAGE_ERROR, "cannot write the audit log ", path_, ": ", error.message(),
                     "; see audit.file");
  }
  return Write("", /*sync=*/false);
}

void AuditFile::Append(const std::string& line, bool sync) {
  const MutexLock lock(mutex_);
  if (waiting_.size() > kMaxWaitingBytes * (sync ? 2 : 1)) {
    ++lost_lines_;
    problem_ = MakeError(v1::OVERLOADED, "the disk of the audit log ", path_, " is too slow");
    return;
  }
  // A timer collects the lines for a moment, so that one write has many of them. The write never
  // runs on the caller's thread.
  if (waiting_.empty()) executor_.PostAfter(Duration::Milliseconds(20), [this] { Flush(); });
  absl::StrAppend(&waiting_, line, "\n");
  needs_sync_ = needs_sync_ || sync;
}

void AuditFile::Flush() {
  MutexLock lock(mutex_);
  const std::string lines = std::exchange(waiting_, {});
  const bool sync = std::exchange(needs_sync_, false);
  if (lines.empty() && problem_.ok()) return;
  lock.Unlock();
  const absl::Status written = Write(lines, sync);
  lock.Lock();
  LOG_IF(ERROR, !written.ok() && problem_.ok()) << Describe(written);
  if (!written.ok()) lost_lines_ += static_cast<uint64_t>(std::ranges::count(lines, '\n'));
  problem_ = written;
}

absl::Status AuditFile::Write(const std::string& lines, bool sync) const {
  const FileDescriptor file(open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file.get() < 0) return AuditFileError(path_);
  // This is negative for a pipe, such as /dev/stdout in a container.
  const off_t before = lseek(file.get(), 0, SEEK_END);
  for (std::string_view rest = lines; !rest.empty();) {
    const ssize_t count = write(file.get(), rest.data(), rest.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) {
      const absl::Status error = AuditFileError(path_);
      PLOG_IF(WARNING, before >= 0 && ftruncate(file.get(), before) != 0 && errno != EINVAL)
          << path_ << " may end with a part of a line";
      return error;
    }
    rest.remove_prefix(static_cast<size_t>(count));
  }
  if (sync && fdatasync(file.get()) != 0 && errno != EINVAL) return AuditFileError(path_);
  std::error_code unknown;
  const bool is_full =
      before >= 0 && static_cast<uint64_t>(before) + lines.size() >= full_bytes_ &&
      std::filesystem::is_regular_file(std::filesystem::symlink_status(path_, unknown));
  return is_full ? RotateAuditFiles(path_) : absl::OkStatus();
}

absl::Status AuditFile::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

uint64_t AuditFile::lost_lines() const {
  const MutexLock lock(mutex_);
  return lost_lines_;
}

}  // namespace conclave::security
