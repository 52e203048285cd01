#include "common/base/executor/mutex.h"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>
#include <vector>

#include "common/base/executor/cond_var.h"
#include "common/base/executor/shared_mutex.h"

namespace conclave {
namespace {

// Increments a counter 4000 times on four threads, each time under a `Lock`. Returns the counter.
template <class Lock, class Lockable>
int CountUnderLock(Lockable& mutex) {
  int count = 0;
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&] {
      for (int i = 0; i < 1000; ++i) {
        const Lock lock(mutex);
        const int before = count;
        if (i % 100 == 0) std::this_thread::yield();
        count = before + 1;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  return count;
}

TEST(MutexTest, ExcludesOtherThreads) {
  Mutex mutex;
  EXPECT_EQ(CountUnderLock<MutexLock>(mutex), 4000);
}

TEST(MutexTest, LockCanBeReleasedEarlyAndAcquiredAgain) {
  Mutex mutex;
  {
    MutexLock lock(mutex);
    lock.Unlock();
    EXPECT_EQ(CountUnderLock<MutexLock>(mutex), 4000);
    lock.Lock();
  }
  EXPECT_EQ(CountUnderLock<MutexLock>(mutex), 4000);
}

TEST(CondVarTest, WaitReleasesTheMutexUntilNotified) {
  Mutex mutex;
  CondVar changed;
  bool ready = false;
  MutexLock lock(mutex);
  std::thread notifier([&] {
    const MutexLock notifier_lock(mutex);
    ready = true;
    changed.NotifyOne();
  });
  EXPECT_FALSE(ready);
  while (!ready) changed.Wait(mutex);
  lock.Unlock();
  notifier.join();
}

TEST(CondVarTest, TimedWaitReturnsFalseAfterTheDeadline) {
  Mutex mutex;
  CondVar changed;
  const MutexLock lock(mutex);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(1);
  while (changed.WaitUntil(mutex, deadline)) {
  }
  EXPECT_TRUE(std::chrono::steady_clock::now() >= deadline);
  EXPECT_FALSE(changed.WaitFor(mutex, std::chrono::nanoseconds(0)));
}

TEST(SharedMutexTest, WriterExcludesOtherWriters) {
  SharedMutex mutex;
  EXPECT_EQ(CountUnderLock<WriterLock>(mutex), 4000);
}

TEST(SharedMutexTest, ReadersHoldItAtTheSameTime) {
  SharedMutex mutex;
  const ReaderLock lock(mutex);
  bool has_read = false;
  std::thread([&] {
    const ReaderLock other_lock(mutex);
    has_read = true;
  }).join();
  EXPECT_TRUE(has_read);
}

}  // namespace
}  // namespace conclave
