#include "tools/cluster/local_console.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/sockets/listening_sockets.h"
#include "tools/cluster/liveness_probe.h"
#include "tools/cluster/log_file.h"
#include "tools/cluster/process.h"
#include "tools/cluster/same_file.h"

namespace conclave::tools {
namespace {

constexpr char kFolder[] = "console";
constexpr char kConfigFile[] = "client.toml";
constexpr char kAuthorityFile[] = "ca.crt";
constexpr uint64_t kMaxAuthorityBytes = 1 << 20;
constexpr Duration kProbeTimeout = Duration::Seconds(1);
constexpr Duration kProbeInterval = Duration::Milliseconds(10);
// The console stores nothing, so SIGKILL does no harm after this time.
constexpr Duration kStopGrace = Duration::Seconds(5);

}  // namespace

LocalConsole::LocalConsole(std::string cluster, ClusterFileConsole stored)
    : cluster_(std::move(cluster)), stored_(std::move(stored)) {
  // A process belongs to the directory that its log is in (decision 0025).
  const auto output = OutputFileOf(stored_.process);
  if (output && !IsSameFile(ParentPath(*output), folder()) && !IsSameFile(*output, log_file())) {
    stored_.process = {};
  }
}

std::string LocalConsole::folder() const { return JoinPath(cluster_, kFolder); }

std::string LocalConsole::log_file() const { return JoinPath(folder(), "log"); }

bool LocalConsole::IsRunning() const { return StateOf(stored_.process) != ProcessState::kGone; }

std::string LocalConsole::Url() const { return "http://" + ToString(*stored_.listener); }

absl::Status LocalConsole::WriteFiles(FileSystem& fs, const std::string& bootstrap,
                                      const std::string& ca_file) const {
  RETURN_IF_ERROR(CreateDirectories(fs, folder()));
  std::string text = absl::StrCat("# Each start of the console writes this file again.\n",
                                  "bootstrap = \"", bootstrap, "\"\n");
  if (!ca_file.empty()) {
    ASSIGN_OR_RETURN(const std::string pem, ReadWholeFile(fs, ca_file, kMaxAuthorityBytes));
    RETURN_IF_ERROR(WriteFileAtomically(fs, JoinPath(folder(), kAuthorityFile), pem));
    absl::StrAppend(&text, "ca.file = \"", kAuthorityFile, "\"\n");
  }
  return WriteFileAtomically(fs, JoinPath(folder(), kConfigFile), text);
}

absl::Status LocalConsole::Launch(const std::string& program) {
  // Without this check, WaitUntilServing() could get its answer from the other program.
  if (const absl::Status free = Listen(*stored_.listener).status(); !free.ok()) {
    return MakeError(v1::INVALID_REQUEST, free.message(),
                     ". Free the port, or change the console's listener in ",
                     JoinPath(cluster_, kClusterFileName));
  }
  ASSIGN_OR_RETURN(stored_.process,
                   StartDetached({program, "--client-config", JoinPath(kFolder, kConfigFile),
                                  "console", "--listen", ToString(*stored_.listener)},
                                 log_file(), cluster_));
  return absl::OkStatus();
}

absl::Status LocalConsole::WaitUntilServing(FileSystem& fs, Duration timeout) const {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + timeout;
  while (!AnswersLivez(*stored_.listener, kProbeTimeout)) {
    if (WaitUntilGone(stored_.process, kProbeInterval)) {
      return MakeError(v1::NOT_READY, "its process has ended: ", LastLogMessage(fs, log_file()),
                       ". Its log is ", log_file());
    }
    if (clock.Now() >= deadline) {
      return MakeError(v1::REQUEST_TIMED_OUT, "it has not answered at ", Url(), " within ",
                       timeout.milliseconds() / 1000, " s. Its log is ", log_file());
    }
  }
  return absl::OkStatus();
}

absl::Status LocalConsole::Stop() {
  if (!IsRunning() || EndProcess(stored_.process, kStopGrace)) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "cannot stop the web console (pid ", stored_.process.pid,
                   "). Run this command as the user who started the cluster");
}

}  // namespace conclave::tools
