#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_CLIENT_SECURITY_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_CLIENT_SECURITY_H_

#include <functional>
#include <memory>
#include <string>

namespace conclave {

class TlsFiles;

// How a transport protects its outgoing calls, and how it logs in. By default it does neither.
struct ClientSecurity {
  // The CAs that the client trusts, and optionally the client's certificate; see
  // common/network/tls.
  std::shared_ptr<TlsFiles> tls = nullptr;
  // The transport prefers TLS, but also connects to servers that do not offer it. Nodes with
  // `security.insecure=true` use this while their cluster moves to TLS.
  bool allows_plain_text = false;
  // Returns the header "authorization" for a call, or an empty text. It is called on any thread.
  // The transport sends the header only over TLS.
  std::function<std::string()> authorization = nullptr;
  // Sent as the header "conclave-client-id", for quotas. It must be printable ASCII.
  std::string client_id = {};
  // A gateway sets this function. It returns the IP address of the gateway's own client, for the
  // audit log. It is called for each call, on any thread.
  std::function<std::string()> forwarded_for = nullptr;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_CLIENT_SECURITY_H_
