#ifndef CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_FILE_H_
#define CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_FILE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"

namespace conclave::security {

// Appends the lines of the audit log to a file that only its owner can read. A full file gets the
// suffix ".1", and the older ones move up to ".9". The file is opened for each write, so another
// program may also move it away. Requests never wait for this file. Thread-safe.
class AuditFile {
 public:
  static constexpr uint64_t kFullBytes = 32 << 20;
  // New lines are dropped while this many bytes wait for the disk. For administrative changes, the
  // limit is twice as high.
  static constexpr size_t kMaxWaitingBytes = 16 << 20;

  // The writes run on `executor`, which must stop before this object is destroyed.
  AuditFile(std::string path, Executor& executor, uint64_t full_bytes = kFullBytes)
      : path_(std::move(path)), executor_(executor), full_bytes_(full_bytes) {}

  // Creates the file and its directory if they are missing. The error names the path.
  absl::Status Open();
  // Queues a line for the audit file. If `sync` is true, the file is synced after the write.
  void Append(const std::string& line, bool sync);
  // Writes the waiting lines. Call it on the executor, or after that has stopped.
  void Flush();

  // Returns the error of the last write, if it has failed.
  absl::Status problem() const;
  uint64_t lost_lines() const;

 private:
  absl::Status Write(const std::string& lines, bool sync) const;

  const std::string path_;
  Executor& executor_;
  const uint64_t full_bytes_;
  mutable Mutex mutex_;
  std::string waiting_ ABSL_GUARDED_BY(mutex_);
  bool needs_sync_ ABSL_GUARDED_BY(mutex_) = false;
  absl::Status problem_ ABSL_GUARDED_BY(mutex_);
  uint64_t lost_lines_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_FILE_H_
