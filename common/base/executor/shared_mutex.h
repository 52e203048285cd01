#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_SHARED_MUTEX_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_SHARED_MUTEX_H_

#include <shared_mutex>

#include "absl/base/thread_annotations.h"

namespace conclave {

// A std::shared_mutex with annotations for clang's -Wthread-safety; see Mutex. Either one
// WriterLock or any number of ReaderLocks can hold it.
class ABSL_LOCKABLE SharedMutex {
 private:
  friend class ReaderLock;
  friend class WriterLock;

  std::shared_mutex mutex_;
};

// Holds a SharedMutex together with other readers until the end of the scope.
class ABSL_SCOPED_LOCKABLE ReaderLock {
 public:
  explicit ReaderLock(SharedMutex& mutex) ABSL_SHARED_LOCK_FUNCTION(mutex) : mutex_(mutex.mutex_) {
    mutex_.lock_shared();
  }
  ~ReaderLock() ABSL_UNLOCK_FUNCTION() { mutex_.unlock_shared(); }
  ReaderLock(const ReaderLock&) = delete;
  ReaderLock& operator=(const ReaderLock&) = delete;

 private:
  std::shared_mutex& mutex_;
};

// Holds a SharedMutex exclusively until the end of the scope.
class ABSL_SCOPED_LOCKABLE WriterLock {
 public:
  explicit WriterLock(SharedMutex& mutex) ABSL_EXCLUSIVE_LOCK_FUNCTION(mutex)
      : mutex_(mutex.mutex_) {
    mutex_.lock();
  }
  ~WriterLock() ABSL_UNLOCK_FUNCTION() { mutex_.unlock(); }
  WriterLock(const WriterLock&) = delete;
  WriterLock& operator=(const WriterLock&) = delete;

 private:
  std::shared_mutex& mutex_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_SHARED_MUTEX_H_
