#include "tools/cli/schemas/registry_options.h"

#include <cerrno>
#include <cstring>
#include <fstream>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/schemas/commands.h"
#include "tools/cluster/programs.h"
#include "tools/schemas/decoder_process.h"
#include "tools/schemas/registry_client.h"

namespace conclave::tools {

namespace {

// The decoder limits its own CPU time. This limit is for a decoder that does not run at all.
constexpr Duration kDecoderTimeout = Duration::Seconds(10);

std::string ToCanonicalUrl(std::string& text) {
  const auto url = schemas::ParseRegistryUrl(text);
  if (url.ok()) text = *url;
  return std::string(url.status().message());
}

absl::StatusOr<std::string> ReadLogin(const std::string& path) {
  std::ifstream file(path);
  if (!file) {
    return MakeError(v1::INVALID_CONFIG, "cannot read ", path, ": ", std::strerror(errno),
                     ". Check --schema-registry-login-file");
  }
  char line[4096] = "";
  file.getline(line, sizeof line);
  std::string login = line;
  if (login.ends_with('\r')) login.pop_back();
  if (file.fail() || login.find(':') == std::string::npos) {
    return MakeError(v1::INVALID_CONFIG, "the first line of ", path,
                     " must be USER:PASSWORD for the schema registry");
  }
  return login;
}

}  // namespace

void AddRegistryOptions(Command& command, RegistryOptions& options) {
  const Option* url =
      command
          .AddOption("--schema-registry", options.url,
                     "Show Avro, Protobuf and JSON Schema records as JSON, with the schemas from "
                     "this Confluent-compatible registry")
          ->ValueName("URL")
          ->Transform(ToCanonicalUrl);
  const auto add_file = [&](const std::string& name, std::string& path, const std::string& help) {
    command.AddOption(name, path, help)
        ->ValueName("FILE")
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->Needs(url);
  };
  add_file("--schema-registry-login-file", options.login_file,
           "Log in to the registry with the line USER:PASSWORD in this file");
  add_file("--schema-registry-ca-file", options.ca_file,
           "Trust the authorities in this file for the registry's certificate (default: those of "
           "the operating system)");
}

absl::StatusOr<std::shared_ptr<schemas::RecordDecoder>> NewRecordDecoder(
    const RegistryOptions& options) {
  if (options.url.empty()) return std::shared_ptr<schemas::RecordDecoder>();
  schemas::RegistryAccess access{.url = options.url, .ca_file = options.ca_file};
  if (!options.login_file.empty()) {
    ASSIGN_OR_RETURN(access.login, ReadLogin(options.login_file));
  }
  PosixFileSystem fs;
  ASSIGN_OR_RETURN(const std::string program, FindCommandProgram(fs));
  static const auto* const clock = new SystemClock();
  const auto registry = std::make_shared<schemas::RegistryClient>(
      options.url, schemas::NewHttpClient(std::move(access)), *clock);
  const auto process = std::make_shared<schemas::DecoderProcess>(
      std::vector<std::string>{program, kDecoderCommand}, kDecoderTimeout);
  return std::make_shared<schemas::RecordDecoder>(
      [registry](const std::string& id) { return registry->Fetch(id); },
      [process](const v1::decoder::Request& request) { return process->Call(request); }, *clock);
}

}  // namespace conclave::tools
