// A library for LD_PRELOAD that plants a bug in a broker: fdatasync() does nothing for the files of
// the journal. The journal still writes with O_DIRECT.
#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <string>

extern "C" int fdatasync(int fd) {
  const auto file = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd));
  // The files with records have numbers as their names.
  const bool has_records =
      file.filename().string().find_first_not_of("0123456789") == std::string::npos;
  if (has_records && file.parent_path().filename() == "journal") return 0;
  return static_cast<int>(syscall(SYS_fdatasync, fd));
}
