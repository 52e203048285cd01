#include "tools/cli/session/progress.h"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <utility>

#include "tools/cli/session/data_options.h"

namespace conclave::tools {
namespace {

constexpr auto kInterval = std::chrono::seconds(1);
// Moves to the start of the line and clears it (ECMA-48).
constexpr char kWipe[] = "\r\x1b[K";

}  // namespace

Progress::Progress(int beside, Text text) : text_(std::move(text)) {
  if (isatty(STDERR_FILENO) == 0 || (beside >= 0 && isatty(beside) != 0)) return;
  thread_ = std::thread([this] { Loop(); });
}

Progress::~Progress() {
  if (!thread_.joinable()) return;
  {
    const MutexLock lock(mutex_);
    ended_ = true;
  }
  ended_changed_.NotifyOne();
  thread_.join();
}

void Progress::Loop() {
  bool shown = false;
  const MutexLock lock(mutex_);
  for (;;) {
    const auto deadline = std::chrono::steady_clock::now() + kInterval;
    while (!ended_ && ended_changed_.WaitUntil(mutex_, deadline)) {
    }
    if (ended_) break;
    std::fprintf(stderr, "%s%s", kWipe, text_().c_str());
    std::fflush(stderr);
    shown = true;
  }
  if (shown) std::fputs(kWipe, stderr);
}

std::string MegabytesText(uint64_t bytes) {
  return Decimals(static_cast<double>(bytes) / 1e6, 1) + " MB";
}

}  // namespace conclave::tools
