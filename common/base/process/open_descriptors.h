#ifndef CONCLAVE_COMMON_BASE_PROCESS_OPEN_DESCRIPTORS_H_
#define CONCLAVE_COMMON_BASE_PROCESS_OPEN_DESCRIPTORS_H_

#include <optional>
#include <vector>

namespace conclave {

// Returns the open file descriptors of this process in ascending order; nullopt if the process
// cannot read /proc. Thread-safe, but other threads may open and close files meanwhile.
std::optional<std::vector<int>> OpenDescriptors();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_OPEN_DESCRIPTORS_H_
