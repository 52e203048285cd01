#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_SESSION_COOKIE_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_SESSION_COOKIE_H_

#include <string>

#include "common/network/http/http_server.h"

namespace conclave::tools::console {

// Writes and reads the cookie with the id of a session.
//
// Its name has the port from the header Host, because browsers share cookies between the ports of a
// host. The request must have passed RequestCheck::CheckHost().
class SessionCookie {
 public:
  explicit SessionCookie(const HttpRequest& request);

  // Returns the session id; empty if the request has no session cookie.
  const std::string& id() const { return id_; }
  // These functions return the value of a Set-Cookie header that sets or deletes the session
  // cookie.
  std::string Set(const std::string& id) const;
  std::string Clear() const { return Set("") + "; Max-Age=0"; }

 private:
  const bool is_secure_;
  std::string name_;
  std::string id_;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_SESSION_COOKIE_H_
