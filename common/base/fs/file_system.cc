#include "common/base/fs/file_system.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {

absl::StatusOr<Slice> File::ReadSlice(uint64_t offset, size_t length) const {
  ASSIGN_OR_RETURN(std::string bytes, ReadAt(offset, length));
  return Slice::FromString(std::move(bytes));
}

absl::Status File::OverwriteAndSync(uint64_t offset, std::string bytes) {
  RETURN_IF_ERROR(Overwrite(offset, Buffer(std::move(bytes))));
  return Sync();
}

absl::StatusOr<std::string> ReadWholeFile(FileSystem& fs, const std::string& path,
                                          uint64_t limit_bytes) {
  ASSIGN_OR_RETURN(auto file, fs.Open(path, FileSystem::OpenMode::kReadOnly));
  if (file->size() > limit_bytes) {
    return MakeError(v1::STORAGE_ERROR, path, " has ", file->size(),
                     " bytes, but such a file can have at most ", limit_bytes,
                     ". It is damaged, or Conclave has not written it");
  }
  return file->ReadAt(0, file->size());
}

absl::StatusOr<std::unique_ptr<File>> WriteTemporaryFile(FileSystem& fs, const std::string& path,
                                                         std::string_view bytes) {
  const std::string side = path + kTemporarySuffix;
  // Remove a temporary file that an earlier crash may have left.
  if (absl::Status removed = fs.RemoveFile(side); !removed.ok() && !absl::IsNotFound(removed)) {
    return removed;
  }
  auto file = fs.Open(side, FileSystem::OpenMode::kCreateBriefly);
  if (!file.ok()) return file.status();
  RETURN_IF_ERROR((*file)->Append(Buffer(std::string(bytes))));
  return file;
}

absl::Status UseTemporaryFile(FileSystem& fs, const std::string& path) {
  return fs.Rename(path + kTemporarySuffix, path);
}

absl::Status WriteFileAtomically(FileSystem& fs, const std::string& path, std::string_view bytes) {
  ASSIGN_OR_RETURN(auto file, WriteTemporaryFile(fs, path, bytes));
  RETURN_IF_ERROR(file->Sync());
  file.reset();
  RETURN_IF_ERROR(UseTemporaryFile(fs, path));
  return fs.SyncDirectory(ParentPath(path));
}

absl::Status CreateDirectories(FileSystem& fs, const std::string& path) {
  ASSIGN_OR_RETURN(auto exists, fs.Exists(path));
  if (exists) return absl::OkStatus();
  const std::string parent = ParentPath(path);
  RETURN_IF_ERROR(CreateDirectories(fs, parent));
  RETURN_IF_ERROR(fs.CreateDirectory(path));
  return fs.SyncDirectory(parent);
}

std::string JoinPath(const std::string& directory, const std::string& name) {
  if (directory.empty()) return name;
  return directory.back() == '/' ? directory + name : directory + "/" + name;
}

std::string ParentPath(const std::string& path) {
  size_t end = path.size();
  while (end > 1 && path[end - 1] == '/') --end;
  const size_t slash = path.rfind('/', end - 1);
  if (slash == std::string::npos) return ".";
  if (slash == 0) return "/";
  return path.substr(0, slash);
}

}  // namespace conclave
