#ifndef CONCLAVE_COMMON_NODE_MAIN_SERVER_MAIN_H_
#define CONCLAVE_COMMON_NODE_MAIN_SERVER_MAIN_H_

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/base/process/process.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/setting.h"
#include "common/network/transport/transport.h"

// The parts of main() that brokers and controllers share.
namespace conclave {

struct ServerProgram {
  std::string name;
  // The first lines of `--help`.
  std::string description;
  // Example values of the required settings, by key. `--help` shows a command line with them.
  std::map<std::string, std::string> example;
  // The settings of the server. Must live as long as the process.
  const SettingsSchema& schema;
  // Checks the settings and the files that they name, and changes nothing.
  std::function<absl::Status(const Settings&)> check;
  // Runs the server until a signal arrives, or returns an error if it cannot start. All required
  // settings have values.
  std::function<absl::Status(const Settings&, const TerminationSignals&)> run;
};

// Parses the command line (`--config FILE`, `--set key=value`, `--check`), loads the settings, also
// from the environment, and runs the program. Returns the exit code: 0 after a normal end, 1 after
// an error, which is printed to stderr, and CLI11's exit code if the command line is invalid.
int ServerMain(int argc, char** argv, const ServerProgram& program);

// Returns the address that other nodes and clients connect to: `configured` if it is set, otherwise
// the address on which the server listens, with the actual port.
std::string AdvertisedEndpoint(const std::optional<Endpoint>& configured, const Server& server);

// Prints "listening on host:port" to stdout, which tools wait for, and notifies systemd. Then waits
// for the signal to stop.
void AnnounceAndWait(const Server& server, const TerminationSignals& signals);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_MAIN_SERVER_MAIN_H_
