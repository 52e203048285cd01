#include "tools/console/server/console_server.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/metrics/process_metrics.h"
#include "common/data/feature/release.h"
#include "common/network/http_client/curl_client.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/network/tls/tls_files.h"
#include "common/network/tls/tls_material.h"
#include "common/node/tls/tls_metrics.h"
#include "common/security/access/console_client_id.h"
#include "conclave/console/console.pb.h"
#include "glog/logging.h"
#include "tools/console/api/cluster_connection.h"
#include "tools/console/api/message_json.h"
#include "tools/console/api/methods.h"
#include "tools/console/server/browser_address.h"
#include "tools/console/server/login.h"
#include "tools/console/server/responses.h"
#include "tools/console/server/session_cookie.h"

namespace conclave::tools::console {

namespace {

constexpr std::string_view kApiPrefix = "/api/";
// This is enough for a record of 1 MiB in Base64, and for the offsets of 10,000 partitions.
constexpr size_t kMaxBodyBytes = 4 << 20;
// A step of a search has fewer values.
constexpr size_t kValuesOfLargeRequest = 2000;

absl::Status CheckProtection(const ConsoleOptions& options) {
  if (!IsBeyondLoopback(options.listen)) return absl::OkStatus();
  const std::string address = ToString(options.listen);
  if (!options.cluster.UsesTls()) {
    return MakeError(v1::INVALID_CONFIG, "other machines could reach the console at ", address,
                     ", so its users must log in, but no credentials file sets TLS for the "
                     "cluster. Give the cluster's ca.file with --client-config. For a cluster "
                     "without logins, listen on 127.0.0.1 and use an SSH tunnel");
  }
  if (options.tls_dir.empty()) {
    return MakeError(v1::INVALID_CONFIG, "other machines could reach the console at ", address,
                     ", so it needs TLS. Give a directory with tls.crt and tls.key "
                     "with --tls-dir, or listen on 127.0.0.1");
  }
  return absl::OkStatus();
}

absl::Status CheckSignOn(const ConsoleOptions& options) {
  const SignOnOptions& sign_on = options.sign_on;
  if (sign_on.issuer.empty()) return absl::OkStatus();
  if (!options.cluster.UsesTls()) {
    return MakeError(v1::INVALID_CONFIG,
                     "--oidc-issuer needs a cluster with logins. Give the cluster's ca.file with "
                     "--client-config");
  }
  if (!sign_on.ca_file.empty()) RETURN_IF_ERROR(Certificate::ReadAll(sign_on.ca_file).status());
  return security::CheckIssuerUrl(sign_on.issuer);
}

// The request must have passed RequestCheck::CheckHost().
std::string RedirectUriFor(const HttpRequest& request) {
  return absl::StrCat(request.proof.is_encrypted ? "https://" : "http://", request.Header("host"),
                      "/oidc/callback");
}

RequestCheck CheckFor(const ConsoleOptions& options, const std::shared_ptr<TlsFiles>& tls) {
  std::vector<std::string> names = options.host_names;
  if (!IsWildcard(options.listen)) names.push_back(options.listen.host);
  if (tls == nullptr) return {std::move(names), nullptr};
  return {std::move(names),
          [tls](const std::string& host) { return tls->material()->chain.front().Covers(host); }};
}

void Send(const HttpServer::Respond& respond, HttpResponse response) {
  respond([response = std::move(response)]() mutable { return std::move(response); });
}

}  // namespace

absl::StatusOr<std::unique_ptr<ConsoleServer>> ConsoleServer::Start(ConsoleOptions options) {
  RETURN_IF_ERROR(CheckProtection(options));
  RETURN_IF_ERROR(CheckSignOn(options));
  std::shared_ptr<TlsFiles> tls;
  if (!options.tls_dir.empty()) {
    TlsPaths paths = TlsPaths::InDirectory(options.tls_dir);
    // Browsers show no certificates.
    paths.ca_file.clear();
    ASSIGN_OR_RETURN(tls, TlsFiles::Load(std::move(paths)));
  }
  std::unique_ptr<ConsoleServer> server(new ConsoleServer(std::move(options), tls));
  ASSIGN_OR_RETURN(server->http_,
                   HttpServer::Start(server->options_.listen,
                                     std::bind_front(&ConsoleServer::Handle, server.get()),
                                     {.tls = tls}, {"--listen", kMaxBodyBytes}));
  return server;
}

ConsoleServer::ConsoleServer(ConsoleOptions options, std::shared_ptr<TlsFiles> tls)
    : options_(std::move(options)),
      tls_(std::move(tls)),
      is_beyond_loopback_(IsBeyondLoopback(options_.listen)),
      check_(CheckFor(options_, tls_)) {
  if (!options_.sign_on.issuer.empty()) {
    sign_on_ = std::make_unique<SingleSignOn>(
        options_.sign_on, std::make_unique<CurlClient>(options_.sign_on.ca_file), clock_);
  }
  if (options_.cluster.UsesTls()) return;
  const client::ClientConfig config = {.bootstrap = options_.cluster.bootstrap,
                                       .client_id = security::kConsoleClientId};
  shared_session_ =
      std::make_shared<const Session>(Session{"", std::make_shared<ClusterConnection>(config)});
}

ConsoleServer::~ConsoleServer() {
  logins_.Stop();
  sign_ons_.Stop();
  calls_.Stop();
  large_calls_.Stop();
  http_.reset();
}

std::string ConsoleServer::url() const {
  return absl::StrCat(tls_ == nullptr ? "http://" : "https://", http_->endpoint());
}

void ConsoleServer::Maintain() {
  sessions_.RemoveExpired();
  if (tls_ != nullptr) tls_->ReloadIfDue();
}

void ConsoleServer::Handle(const HttpRequest& request, HttpServer::Respond respond) {
  // Probes use the address of the machine, which is none of the console's names.
  if (request.path == "/livez") return Send(respond, {200, "ok\n"});
  if (request.path == "/metrics") {
    return AnswerOnThread(logins_, AddressOf(request), respond,
                          [this, request] { return MetricsResponse(MetricsFor(request)); });
  }
  if (const absl::Status host = check_.CheckHost(request); !host.ok())
    return Send(respond, ErrorResponse(host));
  if (request.path.starts_with(kApiPrefix) || request.method == "POST")
    return HandleApi(request, std::move(respond));
  Send(respond, PageResponse(request.path));
}

void ConsoleServer::HandleApi(const HttpRequest& request, HttpServer::Respond respond) {
  if (const absl::Status origin = check_.CheckOrigin(request); !origin.ok())
    return Send(respond, ErrorResponse(origin));
  if (request.path == "/api/LogIn" && shared_session_ == nullptr) {
    return AnswerOnThread(logins_, AddressOf(request), respond,
                          [this, request] { return AnswerLogin(request); });
  }
  if (request.path == "/api/BeginSignOn" && sign_on_ != nullptr) {
    return AnswerOnThread(sign_ons_, AddressOf(request), respond,
                          [this, request] { return BeginSignOn(request); });
  }
  if (request.path == "/api/FinishSignOn" && sign_on_ != nullptr) {
    return AnswerOnThread(sign_ons_, AddressOf(request), respond,
                          [this, request] { return FinishSignOn(request); });
  }
  const auto session =
      shared_session_ != nullptr
          ? shared_session_
          : sessions_.Find(SessionCookie(request).id(), request.Header("conclave-proof"));
  if (request.path == "/api/GetSession")
    return Send(respond, JsonResponse(StateJson(session.get(), false)));
  if (session == nullptr)
    return Send(respond, ErrorResponse(MakeError(v1::AUTHENTICATION_FAILED,
                                                 "your session has ended; log in again")));
  RequestThreads& threads =
      CountValuesAtMost(request.body) > kValuesOfLargeRequest ? large_calls_ : calls_;
  AnswerOnThread(threads, session->user, respond, [this, request, session] {
    HttpResponse response = AnswerCall(request, *session);
    // The password has changed, for example, or the token has expired.
    if (response.status == 401) sessions_.Remove(session->id);
    response.is_logged_in = response.status != 401;
    return response;
  });
}

void ConsoleServer::AnswerOnThread(RequestThreads& threads, const std::string& client,
                                   const HttpServer::Respond& respond,
                                   std::function<HttpResponse()> answer) {
  if (threads.Start(client, [respond, answer = std::move(answer)] { Send(respond, answer()); }))
    return;
  metrics_.CountRefusedRequest();
  Send(respond,
       ErrorResponse(MakeError(
           v1::OVERLOADED, "the console has too many running requests; try again in a moment")));
}

absl::StatusOr<std::shared_ptr<ClusterConnection>> ConsoleServer::LogInWithLimit(
    const HttpRequest& request, const v1::console::LoginRequest& login, bool needs_proof) {
  const std::string host = AddressOf(request);
  if (absl::Status allowed = login_limit_.BeginAttempt(host, login.user(), clock_.Now());
      !allowed.ok()) {
    metrics_.CountFailedLogin();
    return allowed;
  }
  auto cluster = LogIn(options_.cluster, login, host, needs_proof);
  if (ErrorCodeOf(cluster.status()) != v1::AUTHENTICATION_FAILED) {
    login_limit_.Forgive(host, login.user(), clock_.Now());
    return cluster;
  }
  metrics_.CountFailedLogin();
  LOG_EVERY_T(WARNING, 5) << "a login from " << host << " has failed";
  return cluster;
}

absl::StatusOr<std::string> ConsoleServer::MetricsFor(const HttpRequest& request) {
  if (shared_session_ == nullptr) {
    ASSIGN_OR_RETURN(const auto login, LoginInHeader(request.proof.authorization));
    // A scrape skips the search for insecure brokers, because that search adds a denial to the
    // audit log of each broker.
    ASSIGN_OR_RETURN(const auto cluster, LogInWithLimit(request, login, false));
    RETURN_IF_ERROR(CheckMayDescribeCluster(*cluster));
  } else {
    // Prometheus may use any address, so only a console without logins checks the host name.
    RETURN_IF_ERROR(check_.CheckHost(request));
  }
  MetricSamples samples;
  metrics_.AddTo(samples, sessions_.size());
  AddProcessMetrics(samples);
  if (tls_ != nullptr) {
    const auto material = tls_->material();
    AddTlsMetrics(
        {{tls_->paths().cert_file, std::ranges::min(material->chain, {}, &Certificate::not_after)}},
        !tls_->problem().empty(), samples);
  }
  return samples.ToText();
}

HttpResponse ConsoleServer::AnswerLogin(const HttpRequest& request) {
  v1::console::LoginRequest login;
  if (const absl::Status parsed = ParseJson(request.body, login); !parsed.ok())
    return ErrorResponse(parsed);
  auto cluster = LogInWithLimit(request, login, is_beyond_loopback_);
  if (!cluster.ok()) return ErrorResponse(cluster.status());
  return NewSessionResponse(request,
                            *sessions_.Add(login.user(), *std::move(cluster), login.user()));
}

HttpResponse ConsoleServer::BeginSignOn(const HttpRequest& request) {
  const auto start = sign_on_->Begin(RedirectUriFor(request));
  if (start.ok()) return JsonResponse(ToJson(*start));
  LOG_EVERY_T(WARNING, 5) << "single sign-on does not work: " << start.status().message();
  return ErrorResponse(start.status());
}

HttpResponse ConsoleServer::FinishSignOn(const HttpRequest& request) {
  const auto log_in = [&]() -> absl::StatusOr<std::shared_ptr<const Session>> {
    v1::console::SignOnResult result;
    RETURN_IF_ERROR(ParseJson(request.body, result));
    ASSIGN_OR_RETURN(const auto user, sign_on_->Finish(result, RedirectUriFor(request)));
    v1::console::LoginRequest login;
    login.set_token(user.token);
    ASSIGN_OR_RETURN(auto cluster,
                     LogIn(options_.cluster, login, AddressOf(request), is_beyond_loopback_));
    // The prefix keeps these sessions apart from those of users with passwords, whose names have no
    // colon.
    return sessions_.Add("oidc:" + user.id, std::move(cluster), user.display_name);
  };
  // The user is not known yet, so all sign-ons of one address share a limit.
  const std::string host = AddressOf(request);
  const absl::Status allowed = sign_on_limit_.BeginAttempt(host, "", clock_.Now());
  const auto session = allowed.ok() ? log_in() : allowed;
  if (session.ok()) sign_on_limit_.Forgive(host, "", clock_.Now());
  if (session.ok()) return NewSessionResponse(request, **session);
  metrics_.CountFailedLogin();
  LOG_EVERY_T(WARNING, 5) << "a single sign-on from " << host << " has failed: "
                          << Printable(std::string(session.status().message().substr(0, 300)));
  return ErrorResponse(session.status());
}

HttpResponse ConsoleServer::NewSessionResponse(const HttpRequest& request,
                                               const Session& session) const {
  HttpResponse response = JsonResponse(StateJson(&session, true));
  response.headers["Set-Cookie"] = SessionCookie(request).Set(session.id);
  return response;
}

std::string ConsoleServer::AddressOf(const HttpRequest& request) const {
  return BrowserAddress(request, options_.trusted_proxies);
}

HttpResponse ConsoleServer::AnswerCall(const HttpRequest& request, const Session& session) {
  if (request.path == "/api/LogOut") {
    sessions_.Remove(session.id);
    HttpResponse response = JsonResponse("{}");
    response.headers["Set-Cookie"] = SessionCookie(request).Clear();
    return response;
  }
  const auto method = ApiMethods().find(
      request.path.starts_with(kApiPrefix) ? request.path.substr(kApiPrefix.size()) : "");
  if (method == ApiMethods().end()) {
    return ErrorResponse(
        MakeError(v1::RESOURCE_NOT_FOUND, "the console has no such method; reload the page"));
  }
  if (method->second.is_change && options_.is_read_only) {
    return ErrorResponse(MakeError(v1::POLICY_VIOLATION,
                                   "this console is read-only, because it runs with --read-only; "
                                   "use the conclave command for changes"));
  }
  // All browsers share one connection to a cluster without logins.
  if (shared_session_ == nullptr) session.cluster->SetBrowserAddress(AddressOf(request));
  const MonotonicTime start = clock_.Now();
  auto response = method->second.call(*session.cluster, options_.decoder.get(), request.body);
  metrics_.CountCall(method->first, clock_.Now() - start, response.status());
  return response.ok() ? JsonResponse(*std::move(response)) : ErrorResponse(response.status());
}

std::string ConsoleServer::StateJson(const Session* session, bool with_proof) const {
  v1::console::SessionState state;
  state.set_has_logins(shared_session_ == nullptr);
  state.set_has_sign_on(sign_on_ != nullptr);
  state.set_is_read_only(options_.is_read_only);
  if (session != nullptr) {
    state.set_is_ready(true);
    state.set_user(session->display_name);
    if (with_proof) state.set_proof(session->proof);
    state.set_version(ThisRelease().version);
    state.set_schema_registry(options_.schema_registry);
    state.set_bootstrap(absl::StrJoin(options_.cluster.bootstrap, ","));
  }
  return ToJson(state);
}

}  // namespace conclave::tools::console
