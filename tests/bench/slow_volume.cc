// A library for LD_PRELOAD. The segments of topics whose name begins with "cold" then behave as if
// they were not in the page cache, and lay on a cloud volume. Each process has its own volume.

// With this macro, the C library would define pread() itself.
#undef _FORTIFY_SOURCE

#include <dlfcn.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kReadLatency(1);
// 125 MB a second.
constexpr std::chrono::nanoseconds kTimePerByte(8);

bool IsCold(int fd) {
  char buffer[4096];
  const ssize_t size =
      readlink(("/proc/self/fd/" + std::to_string(fd)).c_str(), buffer, sizeof(buffer));
  const std::string_view path(buffer, static_cast<size_t>(std::max<ssize_t>(size, 0)));
  return path.ends_with(".log") && path.find("/cold") != std::string_view::npos;
}

// Returns the time at which the volume has transferred these bytes, after those of earlier reads.
Clock::time_point Transfer(ssize_t bytes) {
  static std::mutex mutex;
  static Clock::time_point busy_until;
  const std::lock_guard lock(mutex);
  busy_until = std::max(busy_until, Clock::now()) + bytes * kTimePerByte;
  return busy_until;
}

}  // namespace

extern "C" ssize_t pread(int fd, void* data, size_t size, off_t position) {
  static const auto real = reinterpret_cast<decltype(&pread)>(dlsym(RTLD_NEXT, "pread"));
  const ssize_t bytes = real(fd, data, size, position);
  if (bytes > 0 && IsCold(fd)) std::this_thread::sleep_until(Transfer(bytes) + kReadLatency);
  return bytes;
}
