#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_CONSOLE_CLIENT_ID_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_CONSOLE_CLIENT_ID_H_

namespace conclave::security {

// The client id of the web console. If such a client has logged in, a node enforces its permissions
// even with security.insecure=true. Otherwise the console would give full access to people who have
// no network access to the node. The console's fetches do not count in the traffic of topics. Any
// client may use this id, but gains no permission by it, and still appears in the table of clients.
inline constexpr char kConsoleClientId[] = "conclave-console";

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_CONSOLE_CLIENT_ID_H_
