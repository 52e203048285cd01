#ifndef CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SERVER_H_
#define CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SERVER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/data/config/endpoint.h"
#include "common/network/transport/peer_proof.h"
#include "common/network/transport/transport.h"

namespace conclave {

struct HttpRequest {
  // The path without the query, such as "/metrics".
  std::string path;
  // The decoded parameters of the query, such as {"topic", "orders"}. The values of a repeated
  // parameter are joined by commas.
  std::map<std::string, std::string> query;
  // The client's address, as host:port.
  std::string peer = {};
  // The client's certificate, and its header Authorization.
  PeerProof proof = {};
  // GET, HEAD or POST.
  std::string method = "GET";
  // The headers by their names in lower case. The values of a repeated header are joined by commas.
  std::map<std::string, std::string> headers = {};
  std::string body = {};

  // Returns the value of a header; empty if the request lacks it. `name` must be in lower case.
  std::string Header(const std::string& name) const {
    const auto header = headers.find(name);
    return header == headers.end() ? "" : header->second;
  }
};

struct HttpResponse {
  // The HTTP status code. With 401, the server also asks for a user and a password
  // (WWW-Authenticate: Basic), unless `headers` has another challenge.
  int status = 200;
  std::string body;
  std::string content_type = "text/plain; charset=utf-8";
  // Further headers by their names. A value must not contain a line break.
  std::map<std::string, std::string> headers = {};
  // True if the client is authenticated. Otherwise a TLS-only server closes the connection after
  // this response.
  bool is_logged_in = false;
};

// A small HTTP/1.1 server for monitoring systems and for the web console. It has one thread, which
// sleeps while there is nothing to do. It closes connections that are too slow, send too large a
// request, or exceed the connection limit. If it accepts only TLS, it closes a connection after a
// response without `is_logged_in`.
class HttpServer {
 public:
  // Sends the response that the function returns. Must be called once, from any thread. The server
  // calls the function on its own thread, so a long text does not delay the caller.
  using Respond = std::function<void(std::function<HttpResponse()>)>;
  // Called on the server's thread, so it must not block.
  using Handler = std::function<void(const HttpRequest&, Respond)>;

  // The options that differ between the monitoring server and the web console.
  struct Purpose {
    // The setting or the option that has the address, for error messages.
    std::string address_setting;
    // The largest body of a POST request. 0: the server refuses POST.
    size_t max_body_bytes;
  };

  // Starts to listen. Returns INVALID_CONFIG if that is not possible, for example because the port
  // is in use.
  static absl::StatusOr<std::unique_ptr<HttpServer>> Start(const Endpoint& address, Handler handler,
                                                           const ServerOptions& options = {},
                                                           Purpose purpose = {"`http.listener`",
                                                                              0});
  // Closes all connections. No Respond function may be called or exist after that.
  ~HttpServer();

  // The address on which the server listens, as host:port, with the actual port.
  const std::string& endpoint() const;

 private:
  class Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);

  const std::unique_ptr<Impl> impl_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SERVER_H_
