#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_BROWSER_ADDRESS_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_BROWSER_ADDRESS_H_

#include <string>
#include <vector>

#include "common/network/http/http_server.h"

namespace conclave::tools::console {

// Returns the IP address of the browser. It uses only those entries of the header X-Forwarded-For
// that trusted proxies have added. `trusted_proxies` has canonical IP addresses.
std::string BrowserAddress(const HttpRequest& request,
                           const std::vector<std::string>& trusted_proxies);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_BROWSER_ADDRESS_H_
