#include "tools/cluster/log_file.h"

#include <cstdint>
#include <sstream>

namespace conclave::tools {

std::string EndOfLog(FileSystem& fs, const std::string& path) {
  constexpr uint64_t kBytes = 1500;
  const auto file = fs.Open(path, FileSystem::OpenMode::kReadOnly);
  if (!file.ok()) return "";
  const uint64_t size = (*file)->size();
  const auto tail = (*file)->ReadAt(size > kBytes ? size - kBytes : 0, kBytes);
  return tail.ok() ? *tail : "";
}

std::string LastLogMessage(FileSystem& fs, const std::string& path) {
  std::string last;
  std::istringstream lines(EndOfLog(fs, path));
  for (std::string line; std::getline(lines, line);) {
    // Skips the lines of a stack trace.
    if (!line.empty() && line[0] != ' ' && line.rfind("***", 0) != 0) last = line;
  }
  return last;
}

}  // namespace conclave::tools
