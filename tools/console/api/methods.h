#ifndef CONCLAVE_TOOLS_CONSOLE_API_METHODS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_METHODS_H_

#include <functional>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools::console {

class ClusterConnection;

// A method that the page calls with POST /api/NAME.
struct ApiMethod {
  // True if the method changes the cluster, so that --read-only forbids it.
  bool is_change = false;
  // Takes the request and returns the response, both in JSON. It waits for the cluster, which alone
  // decides about the user's permissions. The decoder is nullptr without a schema registry.
  std::function<absl::StatusOr<std::string>(ClusterConnection&, schemas::RecordDecoder*,
                                            const std::string&)>
      call;
};

// Returns all methods by their names.
const std::map<std::string, ApiMethod>& ApiMethods();

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_METHODS_H_
