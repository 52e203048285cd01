#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <streambuf>

#include "absl/strings/str_replace.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/process/process.h"
#include "common/base/types/ids.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/table_text.h"

namespace conclave::tools {
namespace {

// Passes all output to stdio and stores the error code of the first failure, because std::ostream
// reports only that something failed.
class StdoutBuffer : public std::streambuf {
 public:
  int error() const { return error_; }
  void Flush() {
    if (std::fflush(stdout) != 0) Fail();
  }

 protected:
  int_type overflow(int_type c) override {
    if (traits_type::eq_int_type(c, traits_type::eof())) return traits_type::not_eof(c);
    const char byte = traits_type::to_char_type(c);
    return xsputn(&byte, 1) == 1 ? c : traits_type::eof();
  }
  std::streamsize xsputn(const char* bytes, std::streamsize count) override {
    const size_t written = std::fwrite(bytes, 1, static_cast<size_t>(count), stdout);
    if (written != static_cast<size_t>(count)) Fail();
    return static_cast<std::streamsize>(written);
  }
  int sync() override {
    Flush();
    return error_ == 0 ? 0 : -1;
  }

 private:
  void Fail() {
    if (error_ == 0) error_ = errno == 0 ? EIO : errno;
  }

  int error_ = 0;
};

StdoutBuffer& Stdout() {
  // Is never destroyed, because std::cout flushes it at the end of the process.
  static auto* const buffer = new StdoutBuffer;
  return *buffer;
}

}  // namespace

void StartOutput() {
  OpenStandardStreams();
  std::signal(SIGPIPE, SIG_IGN);
  std::cout.rdbuf(&Stdout());
}

int FinishOutput(int exit_code) {
  Stdout().Flush();
  const int error = Stdout().error();
  // A command that failed has already reported an error, so the write error is not reported, too.
  if (error == 0 || error == EPIPE || exit_code != kDone) return exit_code;
  return Report(MakeError(v1::UNKNOWN_SERVER_ERROR, "cannot write to stdout: ",
                          std::strerror(error), "; the command itself was successful"));
}

void PrintTable(const std::vector<std::string>& headings,
                const std::vector<std::vector<std::string>>& cells) {
  std::cout << TableText(headings, cells) << std::flush;
}

void PrintJson(const Json& json) { std::cout << PrintableJson(json.ToPrettyText()) << std::endl; }

int ExitCodeFor(const absl::Status& status) {
  if (status.ok()) return kDone;
  switch (ErrorCodeOf(status)) {
    case v1::NETWORK_EXCEPTION:
    case v1::REQUEST_TIMED_OUT:
    case v1::CONTROLLER_CHANGED:
    // The nodes answered only that none of them can serve the request now.
    case v1::NOT_CONTROLLER:
    case v1::NOT_READY:
    case v1::METADATA_BEHIND:
    case v1::OVERLOADED:
      return kUnreachable;
    default:
      return kRefused;
  }
}

int Report(const absl::Status& status) {
  if (status.ok()) return kDone;
  absl::Status shown = status;
  if (absl::IsNotFound(status) && ErrorCodeOf(status) == v1::UNKNOWN_SERVER_ERROR) {
    // The user named a file or directory that does not exist.
    shown = MakeError(v1::INVALID_REQUEST, std::string(status.message()));
  }
  // Further lines are indented, so that a name with a newline cannot look like another message.
  std::cerr << "conclave: "
            << absl::StrReplaceAll(PrintableLines(Describe(shown)),
                                   {{"\n  ", "\n  "}, {"\n", "\n  "}})
            << std::endl;
  return ExitCodeFor(shown);
}

std::string IdText(const std::string& bytes) {
  const auto id = TopicId::FromBytes(bytes);
  return id && !id->IsNone() ? id->ToString() : "";
}

}  // namespace conclave::tools
