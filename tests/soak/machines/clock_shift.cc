// A library for LD_PRELOAD that shifts the wall clock of a running program. The file named by
// CLOCK_SHIFT_FILE contains the shift in seconds, as a 64-bit integer.
//
// Only the program's own calls are shifted. Shared libraries pass absolute times to Linux, whose
// clock has not moved, so their timed waits would become wrong in a way that no real jump causes.
#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>

namespace {

int (*real_clock_gettime)(clockid_t, timespec*) = nullptr;
const volatile int64_t* shift_seconds = nullptr;
uintptr_t code_begin = 0;
uintptr_t code_end = 0;

// Stops the iteration at the first object, which is the program.
int FindCode(dl_phdr_info* object, size_t, void*) {
  for (int i = 0; i < object->dlpi_phnum; ++i) {
    const auto& segment = object->dlpi_phdr[i];
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    code_begin = object->dlpi_addr + segment.p_vaddr;
    code_end = code_begin + segment.p_memsz;
  }
  return 1;
}

__attribute__((constructor)) void MapShiftFile() {
  const char* path = std::getenv("CLOCK_SHIFT_FILE");
  const int file = path == nullptr ? -1 : open(path, O_RDONLY);
  void* memory = mmap(nullptr, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
  if (memory == MAP_FAILED) {
    std::perror("cannot map the file that CLOCK_SHIFT_FILE names");
    _exit(1);
  }
  close(file);
  shift_seconds = static_cast<const int64_t*>(memory);
  real_clock_gettime =
      reinterpret_cast<decltype(real_clock_gettime)>(dlsym(RTLD_NEXT, "clock_gettime"));
  dl_iterate_phdr(FindCode, nullptr);
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  // Other libraries may read the clock before this one is initialized.
  if (real_clock_gettime == nullptr) {
    return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
  }
  const int result = real_clock_gettime(clock, time);
  const auto caller = reinterpret_cast<uintptr_t>(__builtin_return_address(0));
  if (result == 0 && clock == CLOCK_REALTIME && caller >= code_begin && caller < code_end) {
    time->tv_sec += *shift_seconds;
  }
  return result;
}
