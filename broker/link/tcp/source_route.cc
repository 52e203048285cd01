#include "broker/link/tcp/source_route.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cstring>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/openssl_support.h"
#include "common/network/tls/private_key.h"

namespace conclave::link {
namespace {

absl::StatusOr<std::vector<SourceRoute::Address>> Resolve(const Endpoint& endpoint) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string port = std::to_string(endpoint.port);
  if (const int error = getaddrinfo(endpoint.host.c_str(), port.c_str(), &hints, &found)) {
    return absl::UnavailableError(
        absl::StrCat("its host name cannot be resolved (", gai_strerror(error),
                     "); check the address, and advertised.listeners of the source"));
  }
  std::vector<SourceRoute::Address> addresses;
  for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
    addresses.push_back({.bytes = {}, .size = entry->ai_addrlen});
    std::memcpy(&addresses.back().bytes, entry->ai_addr, entry->ai_addrlen);
  }
  freeaddrinfo(found);
  return addresses;
}

bool IsNumericHost(const std::string& host) {
  in6_addr address;
  return inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

absl::Status CheckOpenSsl(long result) {
  if (result == 1) return absl::OkStatus();
  return absl::UnavailableError("OpenSSL refuses the link's TLS settings: " + TakeOpenSslError());
}

absl::Status TrustAuthorities(SSL_CTX* context, const std::string& pem) {
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  if (pem.empty()) return CheckOpenSsl(SSL_CTX_set_default_verify_paths(context));
  ASSIGN_OR_RETURN(const auto authorities, Certificate::ParseAll(pem, "the link's trust store"));
  X509_STORE* const store = SSL_CTX_get_cert_store(context);
  for (const Certificate& authority : authorities) {
    RETURN_IF_ERROR(CheckOpenSsl(X509_STORE_add_cert(store, authority.native())));
  }
  // Java trusts each certificate of a trust store, even if it is not a root.
  return CheckOpenSsl(X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN));
}

absl::Status UseCertificate(SSL_CTX* context, const v1::LinkLogin& login) {
  const std::string name = "the link's key store";
  ASSIGN_OR_RETURN(const auto chain, Certificate::ParseAll(login.certificate(), name));
  ASSIGN_OR_RETURN(const PrivateKey key, PrivateKey::Parse(login.private_key(), name));
  RETURN_IF_ERROR(CheckOpenSsl(SSL_CTX_use_certificate(context, chain.front().native())));
  for (size_t i = 1; i < chain.size(); ++i) {
    RETURN_IF_ERROR(CheckOpenSsl(SSL_CTX_add1_chain_cert(context, chain[i].native())));
  }
  return CheckOpenSsl(SSL_CTX_use_PrivateKey(context, key.native()));
}

absl::Status RequireHost(SSL_CTX* context, const std::string& host) {
  X509_VERIFY_PARAM* const check = SSL_CTX_get0_param(context);
  X509_VERIFY_PARAM_set_hostflags(check, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  return CheckOpenSsl(IsNumericHost(host)
                          ? X509_VERIFY_PARAM_set1_ip_asc(check, host.c_str())
                          : X509_VERIFY_PARAM_set1_host(check, host.data(), host.size()));
}

}  // namespace

absl::StatusOr<SourceRoute> FindRoute(const std::string& endpoint, const v1::LinkLogin& login) {
  ASSIGN_OR_RETURN(const Endpoint parsed, ParseEndpoint(endpoint));
  SourceRoute route;
  ASSIGN_OR_RETURN(route.addresses, Resolve(parsed));
  if (!login.uses_tls()) return route;

  SSL_CTX* const context = SSL_CTX_new(TLS_client_method());
  RETURN_IF_ERROR(CheckOpenSsl(context != nullptr));
  route.tls.reset(context, SSL_CTX_free);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  // Frames have lengths, so a connection that is cut cannot shorten one unnoticed.
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_read_ahead(context, 1);
  RETURN_IF_ERROR(TrustAuthorities(context, login.authorities()));
  if (!login.certificate().empty()) RETURN_IF_ERROR(UseCertificate(context, login));
  if (!login.skips_host_check()) RETURN_IF_ERROR(RequireHost(context, parsed.host));
  if (!IsNumericHost(parsed.host)) route.server_name = parsed.host;
  return route;
}

}  // namespace conclave::link
