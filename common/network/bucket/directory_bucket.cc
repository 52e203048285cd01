#include "common/network/bucket/directory_bucket.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

// No key begins with a dot, so these two cannot be mistaken for objects.
constexpr char kMarkerFile[] = ".conclave-bucket";
constexpr char kTemporaryFolder[] = ".incoming";
// The pages are large, because each one lists the whole directory again.
constexpr size_t kObjectsPerPage = 50'000;

absl::Status RemoveIfOld(FileSystem& fs, const std::string& path, WallTime now) {
  constexpr Duration kOld = Duration::Seconds(24 * 3600);
  ASSIGN_OR_RETURN(auto file, fs.Open(path, FileSystem::OpenMode::kReadOnly));
  ASSIGN_OR_RETURN(const WallTime written, file->LastWritten());
  file.reset();
  return now.unix_millis() - written.unix_millis() > kOld.milliseconds() ? fs.RemoveFile(path)
                                                                         : absl::OkStatus();
}

}  // namespace

absl::Status DirectoryBucket::Create(FileSystem& fs, const std::string& directory) {
  RETURN_IF_ERROR(CreateDirectories(fs, JoinPath(directory, kTemporaryFolder)));
  ASSIGN_OR_RETURN(const auto marker,
                   fs.Open(JoinPath(directory, kMarkerFile), FileSystem::OpenMode::kCreate));
  RETURN_IF_ERROR(marker->Sync());
  return fs.SyncDirectory(directory);
}

DirectoryBucket::DirectoryBucket(FileSystem& fs, std::string directory,
                                 std::vector<Executor*> workers, Random random)
    : fs_(fs), directory_(std::move(directory)), workers_(std::move(workers)), random_(random) {}

void DirectoryBucket::Send(BucketRequest request, Done done) {
  Executor& worker = *workers_[next_worker_++ % workers_.size()];
  worker.Post([this, &worker, request = std::move(request), done = std::move(done)]() mutable {
    done(Run(request, worker.clock()));
  });
}

absl::StatusOr<BucketResponse> DirectoryBucket::Run(const BucketRequest& request,
                                                    const Clock& clock) {
  const absl::Status before = CheckMarker();
  absl::StatusOr<BucketResponse> result = before.ok() ? RunUnchecked(request, clock) : before;
  // The file system may also have been unmounted during the request.
  if (const absl::Status after = CheckMarker(); !after.ok()) result = after;
  if (result.ok()) return result;
  return BucketError(FailureOf(result.status()).value_or(Failure::kUnavailable),
                     absl::StrCat("cannot ", Describe(request), " in the bucket ", directory_, ": ",
                                  result.status().message()));
}

absl::StatusOr<BucketResponse> DirectoryBucket::RunUnchecked(const BucketRequest& request,
                                                             const Clock& clock) {
  BucketResponse response;
  if (request.kind == BucketRequest::Kind::kGet) {
    ASSIGN_OR_RETURN(response.body, Get(request));
  } else if (request.kind == BucketRequest::Kind::kList) {
    RETURN_IF_ERROR(List(request.key, request.page, response));
  } else if (request.kind == BucketRequest::Kind::kDelete) {
    RETURN_IF_ERROR(Delete(request.key));
  } else {
    const absl::Status cleaned = RemoveOldTemporaryFiles(clock);
    LOG_IF(WARNING, !cleaned.ok())
        << "cannot remove the old temporary files of the bucket: " << cleaned.message();
    RETURN_IF_ERROR(Put(request));
  }
  return response;
}

absl::Status DirectoryBucket::CheckMarker() {
  ASSIGN_OR_RETURN(const bool exists, fs_.Exists(PathOf(kMarkerFile)));
  if (exists) return absl::OkStatus();
  return BucketError(
      Failure::kRefused,
      absl::StrCat("the directory has no file ", kMarkerFile,
                   ". Check that the shared file system is mounted on this machine"));
}

absl::Status DirectoryBucket::Put(const BucketRequest& request) {
  MutexLock lock(mutex_);
  const std::string temporary =
      PathOf(absl::StrCat(kTemporaryFolder, "/", absl::Hex(random_.Next())));
  lock.Unlock();
  ASSIGN_OR_RETURN(auto file, fs_.Open(temporary, FileSystem::OpenMode::kCreateBriefly));
  absl::Status status = file->Append(request.body);
  if (status.ok()) status = file->Sync();
  file.reset();
  if (status.ok()) status = Publish(temporary, request);
  // If this fails, too, RemoveOldTemporaryFiles() removes the file later.
  if (!status.ok()) fs_.RemoveFile(temporary).IgnoreError();
  return status;
}

absl::Status DirectoryBucket::Publish(const std::string& temporary, const BucketRequest& request) {
  const std::string path = PathOf(request.key);
  RETURN_IF_ERROR(CreateDirectories(fs_, ParentPath(path)));
  if (request.kind == BucketRequest::Kind::kPutIfAbsent) {
    // Only one machine can create the file, also on NFS. It is empty until the rename below.
    const absl::Status created = fs_.Open(path, FileSystem::OpenMode::kCreateBriefly).status();
    if (!created.ok() && fs_.Exists(path).value_or(false)) {
      return BucketError(Failure::kAlreadyExists, "the object exists already");
    }
    RETURN_IF_ERROR(created);
  }
  absl::Status renamed = fs_.Rename(temporary, path);
  // The empty file would make every further attempt fail.
  if (!renamed.ok() && request.kind == BucketRequest::Kind::kPutIfAbsent)
    renamed.Update(fs_.RemoveFile(path));
  RETURN_IF_ERROR(renamed);
  // Another process may have created one of these directories, and may not have synced it yet.
  for (std::string folder = path; folder != directory_;) {
    folder = ParentPath(folder);
    RETURN_IF_ERROR(fs_.SyncDirectory(folder));
  }
  return absl::OkStatus();
}

absl::StatusOr<Buffer> DirectoryBucket::Get(const BucketRequest& request) {
  const auto file = fs_.Open(PathOf(request.key), FileSystem::OpenMode::kReadOnly);
  if (absl::IsNotFound(file.status()))
    return BucketError(Failure::kNotFound, "the object does not exist");
  RETURN_IF_ERROR(file.status());
  const uint64_t size = (*file)->size();
  const ByteRange range = request.range.value_or(ByteRange{0, size});
  if (range.position > size || range.size > size - range.position ||
      (!request.range && size > kMaxWholeObjectBytes)) {
    return BucketError(Failure::kDamaged,
                       absl::StrCat("the object has an unexpected size of ", size, " bytes"));
  }
  ASSIGN_OR_RETURN(Slice bytes, (*file)->ReadSlice(range.position, range.size));
  if (bytes.size() < range.size)
    return BucketError(Failure::kUnavailable, "the file became shorter during the read");
  return Buffer(std::move(bytes));
}

absl::Status DirectoryBucket::Delete(const std::string& key) {
  const absl::Status removed = fs_.RemoveFile(PathOf(key));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  // This removes the directories that have become empty. The first one with files ends the loop.
  std::string folder = ParentPath(PathOf(key));
  while (folder != directory_ && fs_.RemoveDirectory(folder).ok()) folder = ParentPath(folder);
  return absl::OkStatus();
}

absl::Status DirectoryBucket::List(const std::string& folder, const std::string& after,
                                   BucketResponse& response) {
  auto entries = fs_.List(PathOf(folder));
  if (absl::IsNotFound(entries.status())) return absl::OkStatus();
  RETURN_IF_ERROR(entries.status());
  std::ranges::sort(*entries, {}, [](const DirectoryEntry& entry) {
    return entry.name + (entry.is_directory ? "/" : "");
  });
  for (const DirectoryEntry& entry : *entries) {
    const std::string key = JoinPath(folder, entry.name);
    if (!response.next_page.empty()) break;
    if (!IsValidKey(key)) continue;
    if (entry.is_directory) {
      RETURN_IF_ERROR(List(key, after, response));
    } else if (key > after) {
      response.objects.push_back({key, entry.size});
      if (response.objects.size() == kObjectsPerPage) response.next_page = key;
    }
  }
  return absl::OkStatus();
}

absl::Status DirectoryBucket::RemoveOldTemporaryFiles(const Clock& clock) {
  MutexLock lock(mutex_);
  if (clock.Now() < next_cleanup_) return absl::OkStatus();
  next_cleanup_ = clock.Now() + Duration::Seconds(3600);
  lock.Unlock();
  RETURN_IF_ERROR(fs_.CreateDirectory(PathOf(kTemporaryFolder)));
  ASSIGN_OR_RETURN(const auto entries, fs_.List(PathOf(kTemporaryFolder)));
  for (const DirectoryEntry& entry : entries) {
    const std::string path = JoinPath(PathOf(kTemporaryFolder), entry.name);
    const absl::Status status = RemoveIfOld(fs_, path, clock.WallNow());
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return absl::OkStatus();
}

}  // namespace conclave::bucket
