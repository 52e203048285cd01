#include "common/network/tls/pem_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "absl/cleanup/cleanup.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/process/file_descriptor.h"

namespace conclave {
namespace {

constexpr off_t kMaxPemBytes = 4 << 20;

absl::Status CannotRead(const std::string& path, const char* reason) {
  return WithCause(MakeError(v1::INVALID_CONFIG, "cannot read ", path, ": ", reason),
                   v1::Error::FILE_UNREADABLE);
}

absl::Status CannotWrite(const std::string& path, int error = errno) {
  return MakeError(v1::STORAGE_ERROR, "cannot write ", path, ": ", std::strerror(error));
}

std::string DirectoryOfFile(const std::string& path) {
  const std::string directory = std::filesystem::path(path).parent_path();
  return directory.empty() ? "." : directory;
}

absl::Status FillTemporary(int fd, const NewFile& file) {
  mode_t mode = file.is_secret ? 0600 : 0644;
  if (struct stat old = {}; stat(file.path.c_str(), &old) == 0) {
    mode = old.st_mode & (file.is_secret ? 0660 : 0666);
    // If root renews the files of a node, the node must still be able to read them.
    const bool is_kept = fchown(fd, old.st_uid, old.st_gid) == 0;
    if (!is_kept && old.st_uid != geteuid()) return CannotWrite(file.path);
    if (!is_kept && file.is_secret) mode = 0600;
  }
  for (std::string_view rest = file.contents; !rest.empty();) {
    const ssize_t written = write(fd, rest.data(), rest.size());
    if (written < 0) return CannotWrite(file.path);
    rest.remove_prefix(static_cast<size_t>(written));
  }
  return fchmod(fd, mode) == 0 && fsync(fd) == 0 ? absl::OkStatus() : CannotWrite(file.path);
}

}  // namespace

absl::StatusOr<std::string> ReadPemFile(const std::string& path) {
  // Without O_NONBLOCK, opening a named pipe could wait for ever.
  const FileDescriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status = {};
  if (file.get() < 0 || fstat(file.get(), &status) != 0)
    return CannotRead(path, std::strerror(errno));
  if (!S_ISREG(status.st_mode)) return CannotRead(path, "it is not a regular file");
  if (status.st_size > kMaxPemBytes) return CannotRead(path, "it is too large for a PEM file");
  std::string contents(static_cast<size_t>(status.st_size), '\0');
  const ssize_t size = read(file.get(), contents.data(), contents.size());
  if (size < 0) return CannotRead(path, std::strerror(errno));
  contents.resize(static_cast<size_t>(size));
  return contents;
}

absl::Status WritePemFiles(const std::vector<NewFile>& files, ExistingFile existing) {
  std::vector<std::string> temporaries;
  const absl::Cleanup remove_temporaries = [&] {
    for (const std::string& path : temporaries) unlink(path.c_str());
  };
  for (const NewFile& file : files) {
    std::error_code error;
    std::filesystem::create_directories(DirectoryOfFile(file.path), error);
    if (error) return CannotWrite(file.path, error.value());
    std::string temporary = file.path + ".XXXXXX";
    const FileDescriptor fd(mkostemp(temporary.data(), O_CLOEXEC));
    if (fd.get() < 0) return CannotWrite(file.path);
    temporaries.push_back(temporary);
    RETURN_IF_ERROR(FillTemporary(fd.get(), file));
  }
  // Unlike rename(), link() fails if the name exists.
  const auto give_name = existing == ExistingFile::kReplace ? &rename : &link;
  for (size_t i = 0; i < files.size(); ++i) {
    if (give_name(temporaries[i].c_str(), files[i].path.c_str()) != 0)
      return CannotWrite(files[i].path);
  }
  for (const NewFile& file : files) {
    const FileDescriptor directory(open(DirectoryOfFile(file.path).c_str(), O_RDONLY | O_CLOEXEC));
    if (directory.get() < 0 || fsync(directory.get()) != 0) return CannotWrite(file.path);
  }
  return absl::OkStatus();
}

bool FileExists(const std::string& path) {
  struct stat status = {};
  return lstat(path.c_str(), &status) == 0;
}

}  // namespace conclave
