#include "common/network/grpc/grpc_tls_failure.h"

#include "absl/strings/str_cat.h"
#include "common/network/tls/tls_material.h"

namespace conclave::grpc_transport {
namespace {

std::string ExplainRefusal(const std::string& endpoint, const TlsFiles& files) {
  const std::string closed = endpoint + " has closed the connection during the TLS handshake";
  const auto material = files.material();
  if (material->chain.empty()) return closed + ". It may be stopping or overloaded; see its log";
  const std::string& path = files.paths().cert_file;
  if (const absl::Status dates = material->chain.front().CheckDates(path); !dates.ok()) {
    return absl::StrCat(closed, ": ", dates.message());
  }
  return absl::StrCat(
      closed, ". If this lasts, it does not trust the authority of ", path,
      "; use a certificate of the cluster's authority. The node's log has the reason");
}

}  // namespace

TlsFailure ClassifyTlsFailure(std::string_view message) {
  const auto has = [&](std::string_view text) { return message.find(text) != message.npos; };
  if (has("wrong version number") || has("packet length too long"))
    return TlsFailure::kServerHasNoTls;
  if (has("certificate verify failed")) return TlsFailure::kServerNotTrusted;
  if (has("is not in peer certificate")) return TlsFailure::kWrongHost;
  if (has("missing selected ALPN")) return TlsFailure::kNotGrpc;
  if (has("andshake") || has("Unwrap failed") || has("Socket closed") || has("Connection reset") ||
      has("Broken pipe")) {
    return TlsFailure::kRefusedByServer;
  }
  return TlsFailure::kNone;
}

std::string ExplainTlsFailure(TlsFailure failure, const std::string& endpoint,
                              const TlsFiles& files) {
  const std::string& ca_file = files.paths().ca_file;
  switch (failure) {
    case TlsFailure::kServerHasNoTls:
      return endpoint +
             " does not offer TLS, but this client uses it. Set tls.dir on that node, or connect "
             "without TLS";
    case TlsFailure::kServerNotTrusted:
      return absl::StrCat(
          "the certificate of ", endpoint, " is not signed by an authority ",
          ca_file.empty() ? "of this system" : "in " + ca_file, ", or it has expired. ",
          ca_file.empty() ? "Set ca.file in the client's file to" : "Use",
          " the ca.crt of that cluster; 'conclave cert describe' on the node shows the "
          "authority and the dates");
    case TlsFailure::kWrongHost:
      return absl::StrCat("the certificate of ", endpoint, " is not valid for the host ",
                          endpoint.substr(0, endpoint.rfind(':')),
                          ". Connect with a name that it has, or run 'conclave cert renew' with "
                          "--host for each of its hosts and for this one");
    case TlsFailure::kNotGrpc:
      return endpoint +
             " does not serve gRPC. It may be a Kafka listener; use the address in the broker's "
             "setting listener";
    default:
      return ExplainRefusal(endpoint, files);
  }
}

}  // namespace conclave::grpc_transport
