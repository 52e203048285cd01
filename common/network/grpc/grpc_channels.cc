#include "common/network/grpc/grpc_channels.h"

#include <glog/logging.h>
#include <grpcpp/client_context.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/security/credentials.h>

#include <algorithm>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/ip_address.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/grpc_tls_failure.h"
#include "common/network/tls/tls_files.h"
#include "common/network/tls/tls_material.h"
#include "common/network/transport/not_sent.h"

namespace conclave::grpc_transport {
namespace {

// With an empty list of authorities, gRPC uses those of the system.
std::shared_ptr<grpc::ChannelCredentials> ClientCredentials(const TlsMaterial& material) {
  return grpc::SslCredentials(
      {ToPem(material.authorities), material.key_pem, ToPem(material.chain)});
}

// gRPC ends the process if a header has other bytes than printable ASCII.
void AddPrintableHeader(grpc::ClientContext& context, const char* name, std::string value) {
  if (value.empty()) return;
  std::ranges::replace_if(
      value, [](char c) { return c < ' ' || c > '~'; }, '?');
  context.AddMetadata(name, value);
}

// Limits how often the channels to one endpoint are replaced.
constexpr std::chrono::seconds kMinChannelAge(1);

// Returns the host of an endpoint if it is a name whose address can change.
std::optional<std::string> HostNameOf(const std::string& endpoint) {
  const auto parsed = ParseEndpoint(endpoint);
  if (!parsed.ok() || parsed->host == "localhost" || CanonicalIpAddress(parsed->host))
    return std::nullopt;
  return parsed->host;
}

// Returns true if the answer shows that a node of another cluster or role has the address, or if a
// node has referred the caller to the very endpoint that it has called.
bool SuggestsWrongNode(const std::string& endpoint, const absl::Status& error) {
  const v1::Error answer = ErrorFromStatus(error);
  return answer.code() == v1::INCONSISTENT_CLUSTER_ID || answer.code() == v1::UNSUPPORTED_VERSION ||
         answer.hint().endpoint() == endpoint;
}

}  // namespace

Channels::Routes& Channels::RouteOf(const std::string& endpoint) {
  const Route::Kind first = security_.tls == nullptr ? Route::Kind::kPlain : Route::Kind::kTls;
  return routes_.try_emplace(endpoint, Routes{first}).first->second;
}

Route Channels::Get(const std::string& endpoint, int connection) {
  if (security_.tls != nullptr) security_.tls->ReloadIfDue();
  // The old channels are destroyed without the lock, because that may end calls.
  std::map<std::string, Routes> old_routes;
  const MutexLock lock(mutex_);
  const uint64_t version = security_.tls == nullptr ? 0 : security_.tls->version();
  if (std::exchange(tls_version_, version) != version) old_routes.swap(routes_);
  Routes& route = RouteOf(endpoint);
  if (route.is_outdated) old_routes.emplace(endpoint, std::exchange(route, Routes{route.kind}));
  std::shared_ptr<grpc::Channel>& channel = route.channels[connection];
  if (channel == nullptr) {
    channel = grpc::CreateCustomChannel(endpoint,
                                        route.kind == Route::Kind::kTls
                                            ? ClientCredentials(*security_.tls->material())
                                            : grpc::InsecureChannelCredentials(),
                                        ClientChannelArguments());
  }
  return {channel, route.kind};
}

bool Channels::UsesTls(const std::string& endpoint) {
  const MutexLock lock(mutex_);
  return RouteOf(endpoint).kind == Route::Kind::kTls;
}

void Channels::AddHeaders(Route::Kind kind, grpc::ClientContext& context) const {
  AddPrintableHeader(context, kClientIdMetadata, security_.client_id);
  if (security_.forwarded_for)
    AddPrintableHeader(context, kForwardedForMetadata, security_.forwarded_for());
  if (kind == Route::Kind::kPlainUntilTls) context.AddMetadata(kPrefersTlsMetadata, "1");
  if (kind == Route::Kind::kTls && security_.authorization) {
    AddPrintableHeader(context, kAuthorizationMetadata, security_.authorization());
  }
}

void Channels::ChangeKind(const std::string& endpoint, Route::Kind from, Route::Kind to) {
  Routes other{to};
  const MutexLock lock(mutex_);
  if (Routes& route = RouteOf(endpoint); route.kind == from && from != to) std::swap(route, other);
}

void Channels::ResolveAgain(const std::string& endpoint) {
  const MutexLock lock(mutex_);
  Routes& route = RouteOf(endpoint);
  route.is_outdated = std::chrono::steady_clock::now() - route.created_at >= kMinChannelAge;
}

absl::Status Channels::OnWrongNode(const std::string& endpoint, const absl::Status& error) {
  std::string message = absl::StrCat(endpoint, ": ", error.message());
  if (const auto name = HostNameOf(endpoint)) {
    ResolveAgain(endpoint);
    absl::StrAppend(&message, ". If this lasts, correct the address of the name ", *name,
                    " in DNS or /etc/hosts");
    LOG_EVERY_T(WARNING, 10) << Printable(message);
  }
  return MarkNotSent(absl::UnavailableError(message));
}

// gRPC keeps a working connection for ever. After a failed lookup, it waits up to two minutes.
absl::Status Channels::CheckName(const std::string& endpoint, absl::Status error) {
  const auto name = HostNameOf(endpoint);
  if (!name) return error;
  const bool cannot_connect = WasNotSent(error) && absl::IsUnavailable(error);
  if (cannot_connect || SuggestsWrongNode(endpoint, error)) ResolveAgain(endpoint);
  if (cannot_connect && absl::StrContains(error.message(), "DNS resolution failed")) {
    return MarkNotSent(absl::UnavailableError(absl::StrCat(
        endpoint, ": cannot resolve the name ", *name,
        ". Check its spelling, DNS and /etc/hosts, for example with 'getent hosts ", *name, "'")));
  }
  if (!WasNotSent(error) || !absl::IsDeadlineExceeded(error)) return error;
  return MarkNotSent(absl::DeadlineExceededError(
      absl::StrCat(endpoint, ": no connection in time. Either the lookup of the name ", *name,
                   " or that host does not answer")));
}

absl::Status Channels::OnFailed(const std::string& endpoint, Route::Kind kind, absl::Status error) {
  error = CheckName(endpoint, std::move(error));
  if (kind != Route::Kind::kTls && error.message() == kNeedsTlsMessage) {
    const std::string message = absl::StrCat(endpoint, ": ", kNeedsTlsMessage);
    if (!may_change_kind()) return MakeError(v1::AUTHENTICATION_FAILED, message);
    ChangeKind(endpoint, kind, Route::Kind::kTls);
    return MarkNotSent(
        absl::UnavailableError(endpoint + " offers TLS now; the next attempt uses it"));
  }
  if (security_.tls == nullptr || !WasNotSent(error) || !absl::IsUnavailable(error)) return error;
  const TlsFailure failure = kind == Route::Kind::kTls
                                 ? ClassifyTlsFailure(std::string(error.message()))
                                 : TlsFailure::kNone;
  if (failure != TlsFailure::kNone) {
    error =
        MarkNotSent(absl::UnavailableError(ExplainTlsFailure(failure, endpoint, *security_.tls)));
  }
  if (!may_change_kind()) return error;
  // gRPC reports only the error of one of a host's addresses, so every failure may mean "no TLS".
  const bool is_tls_broken = failure != TlsFailure::kNone && failure != TlsFailure::kServerHasNoTls;
  if (is_tls_broken) {
    LOG_EVERY_T(WARNING, 5) << "this node falls back to plain text, because " << error.message();
  }
  ChangeKind(endpoint, kind, is_tls_broken ? Route::Kind::kPlain : Route::Kind::kPlainUntilTls);
  return error;
}

}  // namespace conclave::grpc_transport
