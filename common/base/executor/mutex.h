#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_MUTEX_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_MUTEX_H_

#include <mutex>

#include "absl/base/thread_annotations.h"

namespace conclave {

// A std::mutex with annotations for clang's -Wthread-safety. Mark the members that it protects with
// ABSL_GUARDED_BY, and the functions that need it with ABSL_EXCLUSIVE_LOCKS_REQUIRED. The mutex is
// not recursive.
//
// Conclave does not use absl::Mutex, because the thread sanitizer does not recognize its locking in
// Debian's build of Abseil.
class ABSL_LOCKABLE Mutex {
 public:
  void Lock() ABSL_EXCLUSIVE_LOCK_FUNCTION() { mutex_.lock(); }
  void Unlock() ABSL_UNLOCK_FUNCTION() { mutex_.unlock(); }

 private:
  friend class CondVar;

  std::mutex mutex_;
};

// Holds a Mutex until the end of the scope. The mutex must outlive this object.
class ABSL_SCOPED_LOCKABLE MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) ABSL_EXCLUSIVE_LOCK_FUNCTION(mutex) : mutex_(mutex) {
    mutex_.Lock();
  }
  ~MutexLock() ABSL_UNLOCK_FUNCTION() {
    if (is_held_) mutex_.Unlock();
  }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  // Releases the mutex before the end of the scope.
  void Unlock() ABSL_UNLOCK_FUNCTION() {
    is_held_ = false;
    mutex_.Unlock();
  }
  // Acquires the mutex again after Unlock().
  void Lock() ABSL_EXCLUSIVE_LOCK_FUNCTION() {
    mutex_.Lock();
    is_held_ = true;
  }

 private:
  Mutex& mutex_;
  bool is_held_ = true;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_MUTEX_H_
