#include "common/base/process/open_descriptors.h"

#include <fcntl.h>

#include <fstream>
#include <optional>
#include <string>
#include <vector>

namespace conclave {
namespace {

// Returns the size of the kernel's table of descriptors. All descriptors are below this number.
std::optional<int> TableSize() {
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;) {
    if (int size = 0; word == "FDSize:" && status >> size) return size;
  }
  return std::nullopt;
}

}  // namespace

// Trying each number is much faster than listing /proc/self/fd, where the kernel creates an inode
// for each entry. A broker can have tens of thousands of open files.
std::optional<std::vector<int>> OpenDescriptors() {
  const std::optional<int> size = TableSize();
  if (!size) return std::nullopt;
  std::vector<int> descriptors;
  for (int descriptor = 0; descriptor < *size; ++descriptor) {
    if (fcntl(descriptor, F_GETFD) != -1) descriptors.push_back(descriptor);
  }
  return descriptors;
}

}  // namespace conclave
