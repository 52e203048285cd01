#ifndef CONCLAVE_TOOLS_CLI_CERT_CERTIFICATE_LISTING_H_
#define CONCLAVE_TOOLS_CLI_CERT_CERTIFICATE_LISTING_H_

#include <string>
#include <vector>

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Prints the certificates in PEM files and in the directories of CAs, nodes and clients.
// Reports a directory that a node or a client could not load. Returns the exit code.
int ShowCertificates(const Globals& globals, const std::vector<std::string>& paths);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CERT_CERTIFICATE_LISTING_H_
