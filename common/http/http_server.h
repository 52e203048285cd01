#ifndef CONCLAVE_COMMON_HTTP_HTTP_SERVER_H_
#define CONCLAVE_COMMON_HTTP_HTTP_SERVER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/config/endpoint.h"
#include "common/transport/peer_proof.h"
#include "common/transport/transport.h"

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
};

struct HttpResponse {
  // With 401, the server also asks for a user and a password (WWW-Authenticate: Basic).
  int status = 200;
  std::string body;
  std::string content_type = "text/plain; charset=utf-8";
};

// A small HTTP/1.1 server for GET and HEAD requests of monitoring systems. It has one thread, which
// sleeps while there is nothing to do. Slow clients, large requests and too many connections are
// cut off. If it accepts only TLS, it answers one request on each connection.
class HttpServer {
 public:
  // Sends the response that the function returns. Must be called once, from any thread. The server
  // calls the function on its own thread, so a long text does not delay the caller.
  using Respond = std::function<void(std::function<HttpResponse()>)>;
  // Called on the server's thread, so it must not block.
  using Handler = std::function<void(const HttpRequest&, Respond)>;

  // Starts to listen. Returns INVALID_CONFIG if that is not possible, for example because the port
  // is in use.
  static absl::StatusOr<std::unique_ptr<HttpServer>> Start(const Endpoint& address, Handler handler,
                                                           const ServerOptions& options = {});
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

#endif  // CONCLAVE_COMMON_HTTP_HTTP_SERVER_H_
