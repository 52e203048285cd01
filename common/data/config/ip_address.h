#ifndef CONCLAVE_COMMON_DATA_CONFIG_IP_ADDRESS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_IP_ADDRESS_H_

#include <optional>
#include <string>
#include <string_view>

namespace conclave {

// Returns the canonical text of an IP address; nullopt if `text` is no IP address. An IPv4 address
// that is mapped into IPv6 becomes the IPv4 address. A zone, such as "%eth0", is removed.
std::optional<std::string> CanonicalIpAddress(std::string_view text);

// Returns the host in the address of a client, as any transport writes it: "10.0.0.7:5000",
// "ipv4:10.0.0.7:5000" or "ipv6:%5B::1%5D:5000". An IP address gets its canonical form.
std::string HostOfPeer(std::string_view peer);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_IP_ADDRESS_H_
