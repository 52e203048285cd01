#include "tools/cli/security/password_input.h"

#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <iostream>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

constexpr size_t kMaxPasswordBytes = 1024;

// Turns the echo of a terminal off while it exists. A signal that ends the program turns it on,
// too.
class HiddenInput {
 public:
  explicit HiddenInput(int fd) {
    fd_ = fd;
    tcgetattr(fd_, &before_);
    for (size_t i = 0; i < kSignals.size(); ++i) handlers_[i] = signal(kSignals[i], &OnSignal);
    termios hidden = before_;
    hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    tcsetattr(fd_, TCSANOW, &hidden);
  }
  ~HiddenInput() {
    tcsetattr(fd_, TCSANOW, &before_);
    for (size_t i = 0; i < kSignals.size(); ++i) signal(kSignals[i], handlers_[i]);
  }

 private:
  static constexpr std::array kSignals = {SIGINT, SIGTERM, SIGQUIT};

  static void OnSignal(int number) {
    tcsetattr(fd_, TCSANOW, &before_);
    signal(number, SIG_DFL);
    raise(number);
  }

  // A signal handler can use only static data.
  static inline int fd_ = -1;
  static inline termios before_{};
  std::array<sighandler_t, kSignals.size()> handlers_{};
};

absl::StatusOr<std::string> ReadPasswordLine(int fd) {
  std::string line;
  for (char c = 0; line.size() <= kMaxPasswordBytes && read(fd, &c, 1) == 1 && c != '\n';)
    line += c;
  if (line.size() > kMaxPasswordBytes) {
    return MakeError(v1::INVALID_REQUEST, "the password is longer than 1024 bytes");
  }
  if (line.ends_with('\r')) line.pop_back();
  if (!line.empty()) return line;
  return MakeError(v1::INVALID_REQUEST,
                   "the password is empty. Type it, write it to stdin, or use --password-file or "
                   "--generate-password");
}

absl::StatusOr<std::string> Prompt(int fd, const char* prompt) {
  std::cerr << prompt << std::flush;
  auto line = ReadPasswordLine(fd);
  std::cerr << std::endl;
  return line;
}

}  // namespace

absl::StatusOr<std::string> AskForPassword(int fd) {
  if (isatty(fd) == 0) return ReadPasswordLine(fd);
  const HiddenInput hidden(fd);
  ASSIGN_OR_RETURN(auto password, Prompt(fd, "New password: "));
  ASSIGN_OR_RETURN(const auto again, Prompt(fd, "Repeat the password: "));
  if (password == again) return password;
  return MakeError(v1::INVALID_REQUEST, "the two passwords differ; nothing was changed");
}

}  // namespace conclave::tools
