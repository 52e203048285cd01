#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_SERVER_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_SERVER_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "common/base/clock/system_clock.h"
#include "common/data/config/endpoint.h"
#include "common/network/http/http_server.h"
#include "conclave/console/console.pb.h"
#include "tools/console/server/console_metrics.h"
#include "tools/console/server/login_limit.h"
#include "tools/console/server/request_check.h"
#include "tools/console/server/request_threads.h"
#include "tools/console/server/session_table.h"
#include "tools/console/server/single_sign_on.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools::console {

struct ConsoleOptions {
  Endpoint listen;
  // The directory with tls.crt and tls.key. Empty: the console serves plain HTTP.
  std::string tls_dir = {};
  // Further names under which browsers reach the console.
  std::vector<std::string> host_names = {};
  bool is_read_only = false;
  // The addresses of the cluster, and its CA certificate. If the cluster uses TLS, each user must
  // log in.
  client::ClientConfig cluster = {};
  // The URL of the schema registry, and the decoder that uses it. Without a registry, both are
  // empty.
  std::string schema_registry = {};
  std::shared_ptr<schemas::RecordDecoder> decoder = {};
  SignOnOptions sign_on = {};
  // The canonical IP addresses of the proxies whose header X-Forwarded-For is trusted.
  std::vector<std::string> trusted_proxies = {};
};

// Serves the page of the web console and its API. It has no permissions of its own: it calls the
// cluster with the login of the browser's user. docs/decisions/0058-console.md has the reasons.
class ConsoleServer {
 public:
  // Starts the server. Returns INVALID_CONFIG if it cannot listen, or if it would listen beyond
  // loopback without TLS and logins. The cluster need not be reachable.
  static absl::StatusOr<std::unique_ptr<ConsoleServer>> Start(ConsoleOptions options);
  // Waits for the running requests, which end at their timeouts at the latest.
  ~ConsoleServer();

  // Returns the console's URL, such as "http://127.0.0.1:7500".
  std::string url() const;
  // Removes expired sessions and loads new certificates. Call it every few seconds.
  void Maintain();

 private:
  ConsoleServer(ConsoleOptions options, std::shared_ptr<TlsFiles> tls);

  // These run on the thread of the HTTP server.
  void Handle(const HttpRequest& request, HttpServer::Respond respond);
  void HandleApi(const HttpRequest& request, HttpServer::Respond respond);
  void AnswerOnThread(RequestThreads& threads, const std::string& client,
                      const HttpServer::Respond& respond, std::function<HttpResponse()> answer);

  // These run on a request's thread.
  absl::StatusOr<std::shared_ptr<ClusterConnection>> LogInWithLimit(
      const HttpRequest& request, const v1::console::LoginRequest& login, bool needs_proof);
  absl::StatusOr<std::string> MetricsFor(const HttpRequest& request);
  HttpResponse AnswerLogin(const HttpRequest& request);
  HttpResponse BeginSignOn(const HttpRequest& request);
  HttpResponse FinishSignOn(const HttpRequest& request);
  HttpResponse NewSessionResponse(const HttpRequest& request, const Session& session) const;
  std::string AddressOf(const HttpRequest& request) const;
  HttpResponse AnswerCall(const HttpRequest& request, const Session& session);
  // Returns the login state and the console's settings as JSON for the web page. `session` is
  // nullptr before the login.
  std::string StateJson(const Session* session, bool with_proof) const;

  const ConsoleOptions options_;
  const std::shared_ptr<TlsFiles> tls_;
  const bool is_beyond_loopback_;
  const RequestCheck check_;
  const SystemClock clock_{};
  SessionTable sessions_{clock_};
  LoginLimit login_limit_;
  LoginLimit sign_on_limit_;
  ConsoleMetrics metrics_;
  // Handles logins through the OIDC provider; nullptr if single sign-on is not configured.
  std::unique_ptr<SingleSignOn> sign_on_;
  // The session that all browsers share if the cluster has no authentication. Otherwise it is
  // nullptr.
  std::shared_ptr<const Session> shared_session_;
  // The threads for login requests. They are separate, so that unauthenticated clients cannot use
  // up the threads of logged-in users.
  RequestThreads logins_{32, 4};
  // Single sign-on has its own threads, so that a hanging OIDC provider does not delay logins with
  // passwords.
  RequestThreads sign_ons_{32, 4};
  RequestThreads calls_{256, 48};
  // The threads for large API requests. Only a few may run at once, because a request with
  // thousands of items needs much memory.
  RequestThreads large_calls_{6, 3};
  std::unique_ptr<HttpServer> http_;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_SERVER_H_
