#include "common/base/fs/descriptor_cache.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <optional>
#include <string>

#include "common/base/error/error.h"
#include "common/base/fs/file_system.h"

namespace conclave {
namespace {

using FilePtr = std::shared_ptr<ReopenableFile>;

class DescriptorCacheTest : public ::testing::Test {
 protected:
  DescriptorCacheTest() {
    std::string pattern = JoinPath(::testing::TempDir(), "descriptor_cache.XXXXXX");
    root_ = mkdtemp(pattern.data());
    cache_.emplace(3);
  }

  FilePtr Add(const std::string& name) {
    const std::string path = JoinPath(root_, name);
    cache_->MakeRoom();
    FileDescriptor fd = cache_->Open(path, O_RDWR | O_CREAT);
    EXPECT_GE(fd.get(), 0);
    const auto info = ReadFileInfo(fd.get(), path);
    EXPECT_TRUE(info.ok()) << info.status();
    auto file = std::make_shared<ReopenableFile>(path, std::move(fd), info->identity);
    cache_->Add(file);
    return file;
  }

  // Adds a file whose syncs fail: a pipe cannot be synced.
  FilePtr AddPipe() {
    int ends[2];
    EXPECT_EQ(pipe(ends), 0);
    close(ends[0]);
    auto file = std::make_shared<ReopenableFile>(JoinPath(root_, "pipe"), FileDescriptor(ends[1]),
                                                 FileInfo::Identity());
    cache_->Add(file);
    return file;
  }

  void Change(const FilePtr& file) {
    auto lease = cache_->Use(file);
    ASSERT_TRUE(lease.ok()) << lease.status();
    lease->set_changes_file();
    EXPECT_EQ(write(lease->fd(), "x", 1), 1);
  }

  // Ends the syncs that the cache has begun.
  void DestroyCache() { cache_.reset(); }

  static bool IsOpen(const FilePtr& file) {
    if (!file->TryBeginUse()) return false;
    file->EndUse(/*changed=*/false);
    return true;
  }

  std::string root_;
  std::optional<DescriptorCache> cache_;
};

TEST_F(DescriptorCacheTest, ClosesTheLeastRecentlyUsedFile) {
  const auto a = Add("a");
  const auto b = Add("b");
  const auto c = Add("c");
  EXPECT_TRUE(cache_->Use(a).ok());
  const auto d = Add("d");
  EXPECT_TRUE(IsOpen(a));
  EXPECT_FALSE(IsOpen(b));
  EXPECT_TRUE(IsOpen(c));
  EXPECT_TRUE(IsOpen(d));
  EXPECT_TRUE(cache_->Use(b).ok());
  EXPECT_TRUE(IsOpen(b));
}

TEST_F(DescriptorCacheTest, KeepsFilesOpenThatAreInUse) {
  const auto a = Add("a");
  const auto lease = cache_->Use(a);
  ASSERT_TRUE(lease.ok());
  for (const char* name : {"b", "c", "d", "e"}) Add(name);
  EXPECT_TRUE(IsOpen(a));
  EXPECT_EQ(write(lease->fd(), "x", 1), 1);
}

TEST_F(DescriptorCacheTest, PrefersFilesWithoutUnsyncedChanges) {
  const auto a = Add("a");
  const auto b = Add("b");
  const auto c = Add("c");
  Change(a);
  EXPECT_TRUE(cache_->Use(b).ok());
  Add("d");
  EXPECT_FALSE(IsOpen(c));
  EXPECT_TRUE(IsOpen(b));
}

TEST_F(DescriptorCacheTest, SyncsChangesBeforeItClosesTheFile) {
  const auto a = Add("a");
  Change(a);
  EXPECT_TRUE(a->NeedsSync());
  const auto b = Add("b");
  Change(b);
  const auto c = Add("c");
  Change(c);
  cache_->MakeRoom();
  DestroyCache();
  int closed = 0;
  for (const FilePtr& file : {a, b, c}) {
    if (IsOpen(file)) continue;
    ++closed;
    EXPECT_FALSE(file->NeedsSync());
    EXPECT_TRUE(file->sync_error().ok());
  }
  EXPECT_GE(closed, 1);
}

TEST_F(DescriptorCacheTest, AFailedSyncIsRememberedAfterTheFileWasClosed) {
  const auto pipe = AddPipe();
  ASSERT_TRUE(pipe->TryBeginUse());
  pipe->EndUse(/*changed=*/true);
  const auto a = Add("a");
  const auto b = Add("b");
  const auto lease_a = cache_->Use(a);
  const auto lease_b = cache_->Use(b);
  cache_->MakeRoom();
  DestroyCache();
  EXPECT_FALSE(IsOpen(pipe));
  EXPECT_EQ(ErrorCodeOf(pipe->sync_error()), v1::STORAGE_ERROR);
  EXPECT_EQ(ErrorCodeOf(pipe->Sync()), v1::STORAGE_ERROR);
}

TEST_F(DescriptorCacheTest, RemovedFilesMakeRoom) {
  const auto a = Add("a");
  const auto b = Add("b");
  const auto c = Add("c");
  cache_->Release(b, 0);
  cache_->Release(b, 0);
  Add("d");
  EXPECT_TRUE(IsOpen(a));
  EXPECT_TRUE(IsOpen(c));
}

}  // namespace
}  // namespace conclave
