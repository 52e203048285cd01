#include "common/base/process/open_files.h"

#include <glog/logging.h>
#include <sys/resource.h>

#include <algorithm>
#include <string>

#include "common/base/error/error.h"

namespace conclave {
namespace {

constexpr rlim_t kFewestForConnections = 32;
constexpr rlim_t kMostForConnections = 1024;
// Tools can work with log files even if the limit is very low.
constexpr rlim_t kFewestForLogs = 8;
constexpr rlim_t kLeast = 100;

rlim_t Limit() {
  rlimit limit;
  // getrlimit fails only for invalid arguments.
  PCHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0) << "cannot read the limit of open files";
  return limit.rlim_cur;
}

}  // namespace

void RaiseOpenFilesLimit() {
  rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    PLOG(WARNING) << "cannot read the limit of open files";
    return;
  }
  const auto show = [](rlim_t n) {
    return n == RLIM_INFINITY ? std::string("unlimited") : std::to_string(n);
  };
  const std::string before = show(limit.rlim_cur);
  if (limit.rlim_cur == limit.rlim_max) {
    LOG(INFO) << "limit of open files: " << before;
    return;
  }
  limit.rlim_cur = limit.rlim_max;
  if (setrlimit(RLIMIT_NOFILE, &limit) != 0) {
    PLOG(WARNING) << "limit of open files: " << before << "; cannot raise it to "
                  << show(limit.rlim_max);
    return;
  }
  LOG(INFO) << "limit of open files: " << show(limit.rlim_cur) << ", raised from " << before;
}

absl::Status CheckOpenFilesLimit() {
  if (Limit() >= kLeast) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, "the limit of open files is ", Limit(),
                   ", but a server needs at least ", kLeast,
                   ". Raise the limit (ulimit -n, or LimitNOFILE in the systemd unit)");
}

bool LeavesDescriptors(int fd, int others) {
  return static_cast<rlim_t>(fd) + static_cast<rlim_t>(others) < Limit();
}

size_t MaxLogDescriptors() {
  const rlim_t limit = Limit();
  const rlim_t others = kDescriptorsBesideConnections +
                        std::clamp(limit / 4, kFewestForConnections, kMostForConnections);
  return std::max(limit, others + kFewestForLogs) - others;
}

}  // namespace conclave
