#include "common/node/main/server_main.h"

#include <glog/logging.h>

#include <CLI/CLI.hpp>
#include <iostream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/base/process/open_files.h"
#include "common/base/process/server_log.h"
#include "common/base/process/service_manager.h"
#include "common/data/config/settings_file.h"
#include "common/data/feature/release.h"

// The options of jemalloc. Without its background threads, it returns the free memory of a thread
// to the system only while that thread keeps allocating. An idle node would then keep its peak
// size. The other options limit the free memory that each thread keeps for itself. A broker has
// about 90 threads, and their caches would otherwise grow to a third of its memory.
extern "C" {
const char* malloc_conf =
    "background_thread:true,max_background_threads:1,tcache_max:4096,"
    "tcache_nslots_small_min:8,tcache_nslots_small_max:64,lg_tcache_nslots_mul:-1";
}

namespace conclave {
namespace {

absl::Status LoadAndRun(const ServerProgram& program, const std::string& path,
                        const std::vector<std::string>& overrides) {
  // Must be created before any thread is started.
  const TerminationSignals signals;
  ASSIGN_OR_RETURN(const auto settings,
                   LoadSettings(program.schema, path, overrides, ProcessEnvironment()));
  return program.run(settings, signals);
}

absl::Status LoadAndCheck(const ServerProgram& program, const std::string& path,
                          const std::vector<std::string>& overrides) {
  ASSIGN_OR_RETURN(const auto settings,
                   LoadSettings(program.schema, path, overrides, ProcessEnvironment()));
  SetServerLogLevel("warning");
  RETURN_IF_ERROR(program.check(settings));
  std::cout << "The configuration of this " << program.schema.scope() << " is valid." << std::endl;
  return absl::OkStatus();
}

// Returns the last part of `--help`: the required settings, an example, and the names of all
// others.
std::string SettingsHelp(const ServerProgram& program) {
  std::string text = "Required settings:\n";
  std::string example = program.name;
  // The example also has settings that are required unless another one replaces them.
  const auto is_required = [&](const SettingDefinition& definition) {
    return definition.required || program.example.contains(definition.key);
  };
  for (const SettingDefinition& definition : program.schema.definitions()) {
    if (!is_required(definition)) continue;
    absl::StrAppend(&text, "  ", definition.key, ": ", AllowedValues(definition), ". ",
                    definition.documentation, "\n");
    const auto value = program.example.find(definition.key);
    if (value == program.example.end()) continue;
    absl::StrAppend(&example, " --set ", definition.key, "=", value->second);
  }
  absl::StrAppend(&text, "Example:\n  ", example,
                  "\nAll settings and their defaults are described in ",
                  "docs/configuration.md. The optional settings are:\n ");
  for (const SettingDefinition& definition : program.schema.definitions()) {
    if (!is_required(definition)) absl::StrAppend(&text, " ", definition.key);
  }
  return text;
}

}  // namespace

int ServerMain(int argc, char** argv, const ServerProgram& program) {
  CLI::App app(program.description);
  std::string config;
  std::vector<std::string> overrides;
  app.add_option("--config", config, "Configuration file (TOML)");
  app.add_option("--set", overrides,
                 "Set a value as key=value; it replaces the value in the file (repeatable). An "
                 "environment variable such as CONCLAVE_SET_DATA_DIR also sets a value")
      ->allow_extra_args(false);
  bool only_checks = false;
  app.add_flag("--check", only_checks,
               "Check the settings, the data directories and the certificates, and exit. This "
               "changes nothing, and also works while the node runs");
  app.set_version_flag("--version", absl::StrCat(program.name, " ", ThisRelease().version));
  app.footer(SettingsHelp(program));
  CLI11_PARSE(app, argc, argv);
  InitLogging(argv[0]);
  if (only_checks) return ExitCodeOf(LoadAndCheck(program, config, overrides));
  RaiseOpenFilesLimit();
  if (absl::Status enough = CheckOpenFilesLimit(); !enough.ok()) return ExitCodeOf(enough);
  return ExitCodeOf(LoadAndRun(program, config, overrides));
}

std::string AdvertisedEndpoint(const std::optional<Endpoint>& configured, const Server& server) {
  return configured ? ToString(*configured) : server.endpoint();
}

void AnnounceAndWait(const Server& server, const TerminationSignals& signals) {
  std::cout << "listening on " << server.endpoint() << std::endl;
  NotifyServiceManager("READY=1\nSTATUS=Listens on " + server.endpoint());
  const int signal = signals.Wait();
  NotifyServiceManager("STOPPING=1");
  LOG(INFO) << "stopping on signal " << signal;
}

}  // namespace conclave
