// Tests that PosixFileSystem can use more files than it may keep open.
#include "common/base/fs/posix_file_system.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/error/error.h"

namespace conclave {
namespace {

using Mode = FileSystem::OpenMode;

constexpr size_t kMaxDescriptors = 8;

class ManyFilesTest : public ::testing::Test {
 protected:
  ManyFilesTest() {
    std::string pattern = JoinPath(::testing::TempDir(), "many_files.XXXXXX");
    root_ = mkdtemp(pattern.data());
  }

  std::string Path(const std::string& name) const { return JoinPath(root_, name); }

  std::unique_ptr<File> Create(const std::string& name) {
    auto file = fs_.Open(Path(name), Mode::kCreateNew);
    EXPECT_TRUE(file.ok()) << file.status();
    return file.ok() ? *std::move(file) : nullptr;
  }
  static void Append(File& file, const std::string& bytes) {
    const absl::Status appended = file.Append(Buffer(bytes));
    EXPECT_TRUE(appended.ok()) << appended;
  }
  std::string Contents(const std::string& name) {
    auto bytes = ReadWholeFile(fs_, Path(name), 8 << 20);
    EXPECT_TRUE(bytes.ok()) << bytes.status();
    return bytes.ok() ? *bytes : "";
  }

  // Returns the open descriptors of files in the directory of this test whose paths begin with
  // `path`.
  static std::vector<int> DescriptorsOf(const std::string& path) {
    std::vector<int> found;
    for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
      std::error_code closed;
      const std::string target = std::filesystem::read_symlink(entry.path(), closed);
      if (!closed && target.starts_with(path)) found.push_back(std::stoi(entry.path().filename()));
    }
    return found;
  }

  // Uses so many other files that the file system closes all earlier ones.
  void UseOtherFiles() {
    for (size_t i = 0; i < 2 * kMaxDescriptors; ++i) {
      others_.push_back(Create("other" + std::to_string(others_.size())));
    }
  }
  // Creates a file with these contents, which is synced and closed.
  std::unique_ptr<File> CreateClosed(const std::string& name, const std::string& bytes) {
    auto file = Create(name);
    Append(*file, bytes);
    EXPECT_TRUE(file->Sync().ok());
    UseOtherFiles();
    EXPECT_TRUE(DescriptorsOf(Path(name)).empty());
    return file;
  }

  static void ExpectStorageError(const absl::Status& status, const std::string& text) {
    EXPECT_EQ(ErrorCodeOf(status), v1::STORAGE_ERROR) << status;
    EXPECT_NE(status.message().find(text), std::string::npos) << status;
  }

  std::string root_;
  PosixFileSystem fs_{kMaxDescriptors};
  std::vector<std::unique_ptr<File>> others_;
};

TEST_F(ManyFilesTest, HundredsOfFilesShareEightDescriptors) {
  constexpr int kFiles = 300;
  std::vector<std::unique_ptr<File>> files;
  for (int i = 0; i < kFiles; ++i) files.push_back(Create("f" + std::to_string(i)));
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < kFiles; ++i) {
      Append(*files[i], std::to_string(i) + ",");
      if (i % 3 == round) {
        EXPECT_TRUE(files[i]->Sync().ok());
      }
      // The thread that closes files may still be closing one.
      EXPECT_LE(DescriptorsOf(root_).size(), kMaxDescriptors + 1);
    }
  }
  for (int i = 0; i < kFiles; ++i) {
    const std::string once = std::to_string(i) + ",";
    EXPECT_EQ(*files[i]->ReadAt(0, 100), once + once + once);
    EXPECT_TRUE(files[i]->Truncate(once.size()).ok());
  }
  files.clear();
  for (int i = 0; i < kFiles; ++i) {
    EXPECT_EQ(Contents("f" + std::to_string(i)), std::to_string(i) + ",");
  }
}

TEST_F(ManyFilesTest, ThreadsUseManyFilesAtTheSameTime) {
  constexpr int kThreads = 4;
  constexpr int kFiles = 40;
  std::vector<std::unique_ptr<File>> files;
  for (int i = 0; i < kFiles; ++i) files.push_back(Create("f" + std::to_string(i)));
  std::vector<std::thread> threads;
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&, t] {
      for (int round = 0; round < 20; ++round) {
        for (int i = 0; i < kFiles; ++i) {
          // One thread appends to each file, and another one syncs it meanwhile.
          if (i % kThreads == t) Append(*files[i], "0123456789");
          if (i % kThreads == (t + 1) % kThreads) {
            EXPECT_TRUE(files[i]->Sync().ok());
          }
          EXPECT_TRUE(files[i]->ReadAt(0, 10).ok());
        }
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  for (const auto& file : files) {
    EXPECT_EQ(file->size(), 200u);
    EXPECT_EQ(file->ReadAt(190, 100).value(), "0123456789");
  }
}

TEST_F(ManyFilesTest, AClosedFileKeepsAllItsFunctions) {
  fs_.SetMinFreeShare(0);
  constexpr uint64_t kMiB = 1 << 20;
  const auto file = CreateClosed("a", std::string(kMiB, 'a'));
  file->BeginWriteback();
  EXPECT_TRUE(file->WriteBackInPieces().ok());
  EXPECT_TRUE(file->Sync().ok());
  EXPECT_TRUE(DescriptorsOf(Path("a")).empty()) << "an unchanged file needs no sync";
  struct stat info;
  ASSERT_EQ(stat(Path("a").c_str(), &info), 0);
  EXPECT_EQ(file->LastWritten()->unix_millis() / 1000, info.st_mtim.tv_sec);
  const auto reserved = [&] {
    EXPECT_EQ(stat(Path("a").c_str(), &info), 0);
    return static_cast<uint64_t>(info.st_blocks) * 512 > 3 * kMiB;
  };
  UseOtherFiles();
  file->Reserve(4 * kMiB);
  UseOtherFiles();
  EXPECT_TRUE(reserved()) << "closing the file does not release the space";
  file->ReleaseReserved();
  EXPECT_FALSE(reserved());
  UseOtherFiles();
  EXPECT_TRUE(file->Rewrite(0).ok());
  UseOtherFiles();
  Append(*file, "b");
  EXPECT_TRUE(file->Sync().ok());
  std::string expected(kMiB, 'a');
  expected += 'b';
  EXPECT_EQ(Contents("a"), expected);
}

TEST_F(ManyFilesTest, ADeletedFileCannotBeOpenedAgain) {
  const auto file = CreateClosed("a", "bytes");
  ASSERT_TRUE(fs_.RemoveFile(Path("a")).ok());
  EXPECT_TRUE(file->Sync().ok());
  EXPECT_TRUE(file->WriteBackInPieces().ok());
  ExpectStorageError(file->ReadAt(0, 5).status(), "deleted or moved");
  ExpectStorageError(file->Append(Buffer(std::string("more"))), Path("a"));
  EXPECT_FALSE(*fs_.Exists(Path("a")));
}

TEST_F(ManyFilesTest, AnOpenFileRefusesAppendsAfterItsRemoval) {
  const auto file = Create("open");
  Append(*file, "a");
  ASSERT_EQ(unlink(Path("open").c_str()), 0);
  EXPECT_TRUE(absl::IsNotFound(file->Append(Buffer(std::string("b")))));
}

TEST_F(ManyFilesTest, AnotherFileAtTheSamePathIsNotUsed) {
  const auto file = CreateClosed("a", "bytes");
  ASSERT_TRUE(fs_.RemoveFile(Path("a")).ok());
  Append(*Create("a"), "other");
  ExpectStorageError(file->ReadAt(0, 5).status(), "another file has replaced it");
  ExpectStorageError(file->Append(Buffer(std::string("more"))), Path("a"));
  ExpectStorageError(file->Truncate(0), Path("a"));
  EXPECT_TRUE(file->Sync().ok());
  EXPECT_EQ(Contents("a"), "other");
}

TEST_F(ManyFilesTest, AFileThatCouldNotBeSyncedCannotBeChangedAnyMore) {
  const auto file = Create("a");
  Append(*file, "bytes");
  // Replace the descriptor by a pipe, which cannot be synced.
  const std::vector<int> descriptors = DescriptorsOf(Path("a"));
  ASSERT_EQ(descriptors.size(), 1u);
  int ends[2];
  ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
  ASSERT_EQ(dup3(ends[1], descriptors[0], O_CLOEXEC), descriptors[0]);
  close(ends[0]);
  close(ends[1]);
  ExpectStorageError(file->Sync(), "sync " + Path("a"));
  UseOtherFiles();
  ExpectStorageError(file->Sync(), "sync " + Path("a"));
  ExpectStorageError(file->WriteBackInPieces(), "sync " + Path("a"));
  ExpectStorageError(file->Append(Buffer(std::string("more"))), "sync " + Path("a"));
  ExpectStorageError(file->Truncate(0), "sync " + Path("a"));
  ExpectStorageError(file->Rewrite(0), "sync " + Path("a"));
  EXPECT_EQ(*file->ReadAt(0, 10), "bytes");
}

// Lowers the limit of open files of this process while this object exists.
class OpenFilesLimit {
 public:
  explicit OpenFilesLimit(rlim_t limit) {
    EXPECT_EQ(getrlimit(RLIMIT_NOFILE, &before_), 0);
    const rlimit lower = {limit, before_.rlim_max};
    EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &lower), 0);
  }
  ~OpenFilesLimit() { EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &before_), 0); }

 private:
  rlimit before_;
};

TEST_F(ManyFilesTest, ClosesFilesWhenTheProcessHasNoFreeDescriptor) {
  PosixFileSystem fs(1'000);
  const OpenFilesLimit limit(64);
  std::vector<std::unique_ptr<File>> files;
  for (int i = 0; i < 100; ++i) {
    auto file = fs.Open(Path("f" + std::to_string(i)), Mode::kCreateNew);
    ASSERT_TRUE(file.ok()) << file.status();
    Append(**file, std::to_string(i));
    files.push_back(*std::move(file));
  }
  for (int i = 0; i < 100; ++i) EXPECT_EQ(*files[i]->ReadAt(0, 10), std::to_string(i));
}

TEST_F(ManyFilesTest, OverwriteAndSyncWritesBlocksAndOtherRanges) {
  const auto file = Create("a");
  std::string expected(8192, 'o');
  Append(*file, expected);
  ASSERT_TRUE(file->OverwriteAndSync(4096, std::string(4096, 'n')).ok());
  ASSERT_TRUE(file->OverwriteAndSync(4095, "xy").ok());
  EXPECT_EQ(Contents("a"), expected.replace(4096, 4096, 4096, 'n').replace(4095, 2, "xy"));
}

TEST_F(ManyFilesTest, ReadSliceEndsWithTheFile) {
  const auto file = Create("a");
  Append(*file, "abcdef");
  EXPECT_EQ(file->ReadSlice(1, 3)->view(), "bcd");
  EXPECT_EQ(file->ReadSlice(4, 100)->view(), "ef");
  EXPECT_EQ(file->ReadSlice(9, 100)->view(), "");
}

}  // namespace
}  // namespace conclave
