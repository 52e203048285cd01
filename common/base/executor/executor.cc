#include "common/base/executor/executor.h"

#include <glog/logging.h>
#include <unistd.h>

#include <utility>

namespace conclave {

void Executor::RunTask(Task& task) const {
  // A lent thread may be in a task of another executor.
  const Executor* const outer = std::exchange(current_, this);
  task();
  task = nullptr;
  current_ = outer;
}

void Executor::CheckMainThread(const char* file, int line) {
  CHECK(current_ == nullptr && gettid() == getpid())
      << file << ":" << line << " runs outside the executor of its object";
}

}  // namespace conclave
