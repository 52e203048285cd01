#include "tools/schemas/formats/decoder_main.h"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/schemas/formats/decoder_service.h"
#include "tools/schemas/message_socket.h"

namespace conclave::tools::schemas {

namespace {

// The sanitizers reserve terabytes of address space.
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
constexpr rlim_t kMaxMemoryBytes = RLIM_INFINITY;
#else
constexpr rlim_t kMaxMemoryBytes = rlim_t{512} << 20;
#endif
constexpr time_t kCpuSecondsOfRequest = 2;

absl::Status CheckLimitCall(int result) {
  if (result == 0) return absl::OkStatus();
  return MakeError(v1::UNKNOWN_SERVER_ERROR,
                   "cannot limit the decoder's process: ", std::strerror(errno),
                   ". Allow the system calls prlimit64, prctl and setitimer");
}

absl::Status LowerLimit(int resource, rlim_t most) {
  rlimit limit;
  RETURN_IF_ERROR(CheckLimitCall(getrlimit(resource, &limit)));
  limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_cur, most);
  return CheckLimitCall(setrlimit(resource, &limit));
}

absl::Status LimitThisProcess() {
  RETURN_IF_ERROR(LowerLimit(RLIMIT_DATA, kMaxMemoryBytes));
  RETURN_IF_ERROR(LowerLimit(RLIMIT_STACK, rlim_t{8} << 20));
  // Hostile records must not fill a disk with core dumps.
  RETURN_IF_ERROR(CheckLimitCall(prctl(PR_SET_DUMPABLE, 0)));
  // The process has inherited the blocked signals of its parent.
  sigset_t none;
  sigemptyset(&none);
  return CheckLimitCall(sigprocmask(SIG_SETMASK, &none, nullptr));
}

}  // namespace

absl::Status ServeAsDecoder() {
  RETURN_IF_ERROR(LimitThisProcess());
  MessageSocket socket{FileDescriptor(STDIN_FILENO)};
  DecoderService service;
  while (true) {
    const auto message = socket.Receive(std::nullopt);
    if (ErrorCodeOf(message.status()) == v1::NETWORK_EXCEPTION) return absl::OkStatus();
    RETURN_IF_ERROR(message.status());
    const itimerval limit = {.it_interval = {}, .it_value = {kCpuSecondsOfRequest, 0}};
    RETURN_IF_ERROR(CheckLimitCall(setitimer(ITIMER_PROF, &limit, nullptr)));
    v1::decoder::Request request;
    if (!request.ParseFromString(*message))
      return MakeError(v1::INVALID_REQUEST, "the decoder got a damaged request");
    const std::string response = service.Answer(request).SerializeAsString();
    RETURN_IF_ERROR(socket.Send(response, SystemClock().Now() + Duration::Seconds(3600)));
  }
}

}  // namespace conclave::tools::schemas
