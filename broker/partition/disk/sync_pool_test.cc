#include "broker/partition/disk/sync_pool.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/log/partition_log.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/fs/posix_file_system.h"

namespace conclave::broker {
namespace {

// A disk whose syncs block until the test releases them, by the name of their log.
class GatedFileSystem : public PosixFileSystem {
 public:
  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) override {
    auto file = PosixFileSystem::Open(path, mode);
    if (!file.ok()) return file;
    return std::make_unique<Gated>(*this, *std::move(file));
  }

  void Hold(const std::string& log) {
    const std::lock_guard lock(mutex_);
    held_.insert(log);
  }
  void Release(const std::string& log) {
    const std::lock_guard lock(mutex_);
    held_.erase(log);
    changed_.notify_all();
  }
  void Fail(const std::string& log) {
    const std::lock_guard lock(mutex_);
    failing_ = log;
  }
  void AwaitHeld(const std::string& log) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return waiting_.count(log) > 0; });
  }
  // The logs whose write-back was started, in order.
  std::vector<std::string> begun() {
    const std::lock_guard lock(mutex_);
    return begun_;
  }

 private:
  class Gated : public File {
   public:
    Gated(GatedFileSystem& fs, std::unique_ptr<File> file) : fs_(fs), file_(std::move(file)) {}
    const std::string& path() const override { return file_->path(); }
    uint64_t size() const override { return file_->size(); }
    absl::Status Append(const Buffer& bytes) override { return file_->Append(bytes); }
    absl::StatusOr<std::string> ReadAt(uint64_t offset, size_t length) const override {
      return file_->ReadAt(offset, length);
    }
    absl::Status Truncate(uint64_t size) override { return file_->Truncate(size); }
    absl::Status Overwrite(uint64_t offset, const Buffer& bytes) override {
      return file_->Overwrite(offset, bytes);
    }
    absl::Status Rewrite(uint64_t from) override { return file_->Rewrite(from); }
    absl::Status Sync() override { return fs_.Pass(LogOf(path()), *file_); }
    void BeginWriteback() override {
      fs_.Begun(LogOf(path()));
      file_->BeginWriteback();
    }
    absl::Status WriteBack() override { return file_->WriteBack(); }
    absl::StatusOr<WallTime> LastWritten() const override { return file_->LastWritten(); }

   private:
    GatedFileSystem& fs_;
    const std::unique_ptr<File> file_;
  };

  static std::string LogOf(const std::string& path) {
    const std::string directory = ParentPath(path);
    return directory.substr(directory.rfind('/') + 1);
  }
  absl::Status Pass(const std::string& log, File& file) {
    {
      std::unique_lock lock(mutex_);
      waiting_.insert(log);
      changed_.notify_all();
      changed_.wait(lock, [&] { return held_.count(log) == 0; });
      waiting_.erase(log);
      if (log == failing_) return MakeError(v1::STORAGE_ERROR, "the disk is gone");
    }
    return file.Sync();
  }
  void Begun(const std::string& log) {
    const std::lock_guard lock(mutex_);
    if (begun_.empty() || begun_.back() != log) begun_.push_back(log);
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::set<std::string> held_;
  std::set<std::string> waiting_;
  std::string failing_;
  std::vector<std::string> begun_;
};

class SyncPoolTest : public testing::Test {
 protected:
  SyncPoolTest() {
    std::string pattern = testing::TempDir() + "/sync_pool.XXXXXX";
    directory_ = mkdtemp(pattern.data());
  }

  // Creates a log with unsynced records, and requests a sync.
  void Sync(const std::string& name, bool low_priority = false) {
    log::PartitionLog& log = *logs_.emplace_back(MakeLog(name));
    log_testing::Append(log, {});
    auto sync = log.BeginSync();
    ASSERT_TRUE(sync.ok()) << sync.status();
    sync->set_low_priority(low_priority);
    std::vector<SyncJob> jobs;
    jobs.push_back(
        {*std::move(sync), &executor_, [this, name](const log::LogSync&, absl::Status result) {
           const std::lock_guard lock(mutex_);
           done_.emplace_back(name, ErrorCodeOf(result));
           changed_.notify_all();
         }});
    pool_.Run(std::move(jobs));
  }
  std::unique_ptr<log::PartitionLog> MakeLog(const std::string& name) {
    const std::string path = directory_ + "/" + name;
    EXPECT_TRUE(fs_.CreateDirectory(path).ok());
    auto log = log::PartitionLog::Open(fs_, path, {});
    EXPECT_TRUE(log.ok()) << log.status();
    return *std::move(log);
  }
  // Blocks the sync of `name` until Resume(), and waits until all other threads are idle.
  void Occupy(const std::string& name) {
    fs_.Hold(name);
    Sync(name);
    fs_.AwaitHeld(name);
    for (int i = 0; i < kThreads - 1; ++i) {
      pool_.RunTask([this] {
        std::unique_lock lock(mutex_);
        ++occupied_;
        changed_.notify_all();
        changed_.wait(lock, [this] { return resumed_; });
      });
    }
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return occupied_ == kThreads - 1; });
  }
  void Resume() {
    const std::lock_guard lock(mutex_);
    resumed_ = true;
    changed_.notify_all();
  }
  using Done = std::vector<std::pair<std::string, v1::ErrorCode>>;
  Done AwaitDone(size_t count) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return done_.size() >= count; });
    return done_;
  }

  static constexpr int kThreads = 3;

  std::string directory_;
  GatedFileSystem fs_;
  std::vector<std::unique_ptr<log::PartitionLog>> logs_;
  std::mutex mutex_;
  std::condition_variable changed_;
  Done done_;
  int occupied_ = 0;
  bool resumed_ = false;
  SystemClock clock_;
  ThreadExecutor executor_{clock_, {}};
  // Declared last, so that it stops first.
  SyncPool pool_{kThreads};
};

TEST_F(SyncPoolTest, RunsEachSyncOnceAndReportsIt) {
  Sync("a");
  Sync("b");
  const Done done = AwaitDone(2);
  EXPECT_EQ((std::set<Done::value_type>(done.begin(), done.end())),
            (std::set<Done::value_type>{{"a", v1::NONE}, {"b", v1::NONE}}));
}

TEST_F(SyncPoolTest, ANewBatchStartsWhileALongSyncIsRunning) {
  Occupy("slow");
  Sync("a");
  Sync("b");
  Resume();
  EXPECT_EQ(AwaitDone(2), (Done{{"a", v1::NONE}, {"b", v1::NONE}}));
  // The write-back of both files started before the first sync.
  EXPECT_EQ(fs_.begun(), (std::vector<std::string>{"a", "b"}));
  fs_.Release("slow");
  EXPECT_EQ(AwaitDone(3).back().first, "slow");
}

TEST_F(SyncPoolTest, LimitsTheWritebackOfALargeBatch) {
  constexpr size_t kLogs = SyncBatch::kWritebackGroup + 6;
  Occupy("slow");
  fs_.Hold("log-0");
  fs_.Hold("log-1");
  for (size_t i = 0; i < kLogs; ++i) Sync("log-" + std::to_string(i));
  Resume();
  // A second thread helps the batch.
  fs_.AwaitHeld("log-0");
  fs_.AwaitHeld("log-1");
  EXPECT_EQ(fs_.begun().size(), SyncBatch::kWritebackGroup);
  fs_.Release("log-0");
  fs_.Release("log-1");
  fs_.Release("slow");
  AwaitDone(kLogs + 1);
  EXPECT_EQ(fs_.begun().size(), kLogs);
}

TEST_F(SyncPoolTest, ReportsAFailureOnlyForTheSyncThatFailed) {
  Occupy("slow");
  fs_.Fail("b");
  Sync("a");
  Sync("b");
  Sync("c");
  Resume();
  EXPECT_EQ(AwaitDone(3), (Done{{"a", v1::NONE}, {"b", v1::STORAGE_ERROR}, {"c", v1::NONE}}));
  fs_.Release("slow");
  AwaitDone(4);
}

TEST_F(SyncPoolTest, LowPrioritySyncsRunOneAfterTheOtherAndDelayNobody) {
  fs_.Hold("first");
  Sync("first", /*low_priority=*/true);
  fs_.AwaitHeld("first");
  Sync("second", /*low_priority=*/true);
  Sync("a");
  Sync("b");
  AwaitDone(2);
  fs_.Release("first");
  const Done done = AwaitDone(4);
  EXPECT_EQ((std::set<Done::value_type>(done.begin(), done.begin() + 2)),
            (std::set<Done::value_type>{{"a", v1::NONE}, {"b", v1::NONE}}));
  EXPECT_EQ((Done(done.begin() + 2, done.end())),
            (Done{{"first", v1::NONE}, {"second", v1::NONE}}));
}

TEST_F(SyncPoolTest, TheLastFreeThreadInterruptsLowPrioritySyncs) {
  // An urgent sync arrives while all other threads are busy.
  Occupy("slow");
  Sync("first", /*low_priority=*/true);
  Sync("second", /*low_priority=*/true);
  fs_.Hold("first");
  fs_.Release("slow");
  fs_.AwaitHeld("first");
  Sync("urgent");
  fs_.Hold("second");
  fs_.Release("first");
  EXPECT_EQ(AwaitDone(3), (Done{{"slow", v1::NONE}, {"first", v1::NONE}, {"urgent", v1::NONE}}));
  fs_.Release("second");
  EXPECT_EQ(AwaitDone(4).back().first, "second");
  Resume();
}

TEST_F(SyncPoolTest, TasksRunInParallelWithSyncsAndOtherTasks) {
  Occupy("slow");
  Resume();
  fs_.Release("slow");
  EXPECT_EQ(AwaitDone(1), (Done{{"slow", v1::NONE}}));
}

TEST_F(SyncPoolTest, AHelperFinishesTheBatchOfASlowSync) {
  Occupy("slow");
  fs_.Hold("log-0");
  fs_.Hold("log-7");
  for (int i = 0; i < 8; ++i) Sync("log-" + std::to_string(i));
  Resume();
  fs_.AwaitHeld("log-0");
  fs_.AwaitHeld("log-7");
  for (const char* name : {"log-0", "log-7", "slow"}) fs_.Release(name);
  const Done done = AwaitDone(9);
  EXPECT_EQ(std::set<Done::value_type>(done.begin(), done.end()).size(), 9u);
}

}  // namespace
}  // namespace conclave::broker
