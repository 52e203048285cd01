#include "tools/console/server/browser_address.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "common/data/config/ip_address.h"

namespace conclave::tools::console {

std::string BrowserAddress(const HttpRequest& request,
                           const std::vector<std::string>& trusted_proxies) {
  std::string address = HostOfPeer(request.peer);
  std::vector<std::string> hops = absl::StrSplit(request.Header("x-forwarded-for"), ',');
  for (; !hops.empty() && std::ranges::count(trusted_proxies, address) > 0; hops.pop_back()) {
    absl::StripAsciiWhitespace(&hops.back());
    const auto previous = CanonicalIpAddress(hops.back());
    if (!previous) break;
    address = *previous;
  }
  return address;
}

}  // namespace conclave::tools::console
