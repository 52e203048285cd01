#ifndef CONCLAVE_TOOLS_CLI_SCHEMAS_REGISTRY_OPTIONS_H_
#define CONCLAVE_TOOLS_CLI_SCHEMAS_REGISTRY_OPTIONS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "tools/cli/base/cli.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools {

// The values of --schema-registry and of the options that belong to it. Empty ones are not set.
struct RegistryOptions {
  std::string url;
  std::string login_file;
  std::string ca_file;
};

// Adds --schema-registry and its related options to `command`. `options` must outlive the parsing.
void AddRegistryOptions(Command& command, RegistryOptions& options);

// Creates the decoder for records with a schema id. Returns nullptr without --schema-registry, and
// INVALID_CONFIG if a file cannot be used. It does not connect to the registry yet.
absl::StatusOr<std::shared_ptr<schemas::RecordDecoder>> NewRecordDecoder(
    const RegistryOptions& options);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SCHEMAS_REGISTRY_OPTIONS_H_
