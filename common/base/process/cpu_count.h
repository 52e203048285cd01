#ifndef CONCLAVE_COMMON_BASE_PROCESS_CPU_COUNT_H_
#define CONCLAVE_COMMON_BASE_PROCESS_CPU_COUNT_H_

#include <string>

namespace conclave {

// Returns how many CPUs this process can keep busy: those on which it may run, but no more than the
// CPU limit of its container allows, rounded up. The result is at least 1.
int UsableCpus();

// Returns the CPU limit of a process, rounded up; 0 if there is none. It reads control groups of
// both versions. `root` is the place of /proc and /sys, and is empty except in tests.
int CpuLimitOfContainer(const std::string& root = "");

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_CPU_COUNT_H_
