#include "common/network/grpc/grpc_listener_security.h"

#include <glog/logging.h>
#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#include <grpc/grpc_security_constants.h>
#include <grpcpp/security/auth_context.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server_context.h>
#include <grpcpp/version_info.h>
#if __has_include(<grpc/credentials.h>)
#include <grpc/credentials.h>
#endif

#include <cstdint>
#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "common/base/error/error.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/sockets/connection_counters.h"
#include "common/network/tls/tls_files.h"
#include "common/network/tls/tls_material.h"

namespace conclave::grpc_transport {
namespace {

// gRPC needs about 150 KiB for a connection with TLS.
constexpr size_t kMaxPendingGrpcLogins = 256;

// gRPC's C++ credentials either cannot reload files, or drop the old certificate if the new one is
// bad. Its C interface asks a function for each connection.
class ReloadingCredentials : public grpc::ServerCredentials {
 public:
#if GRPC_CPP_VERSION_MINOR == 51
  explicit ReloadingCredentials(std::shared_ptr<TlsFiles> files) : files_(std::move(files)) {}
#else
  // gRPC does not use the argument of its class, because this class overrides both methods.
  explicit ReloadingCredentials(std::shared_ptr<TlsFiles> files)
      : ServerCredentials(nullptr), files_(std::move(files)) {}
#endif

  void SetAuthMetadataProcessor(const std::shared_ptr<grpc::AuthMetadataProcessor>&) override {}

 private:
  int AddPortToServer(const std::string& address, grpc_server* server) override {
    grpc_server_credentials* const credentials = grpc_ssl_server_credentials_create_with_options(
        grpc_ssl_server_credentials_create_options_using_config_fetcher(
            GRPC_SSL_REQUEST_CLIENT_CERTIFICATE_AND_VERIFY, &Fetch, this));
    const int port = grpc_server_add_http2_port(server, address.c_str(), credentials);
    grpc_server_credentials_release(credentials);
    return port;
  }

  // gRPC does not call this concurrently.
  static grpc_ssl_certificate_config_reload_status Fetch(
      void* object, grpc_ssl_server_certificate_config** config) {
    auto& self = *static_cast<ReloadingCredentials*>(object);
    const uint64_t version = self.files_->version();
    if (std::exchange(self.version_, version) == version)
      return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
    const auto material = self.files_->material();
    const std::string authorities =
        ToPem(material->authorities) + ToPem(material->client_authorities);
    const std::string chain = ToPem(material->chain);
    const grpc_ssl_pem_key_cert_pair pair = {material->key_pem.c_str(), chain.c_str()};
    *config = grpc_ssl_server_certificate_config_create(authorities.c_str(), &pair, 1);
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
  }

  const std::shared_ptr<TlsFiles> files_;
  uint64_t version_ = 0;
};

std::string HeaderOf(const grpc::ServerContext& context, const char* name) {
  const auto found = context.client_metadata().find(name);
  if (found == context.client_metadata().end()) return "";
  return {found->second.data(), found->second.size()};
}

LibraryName LibraryOf(const grpc::ServerContext& context) {
  const auto found = context.client_metadata().find("user-agent");
  if (found == context.client_metadata().end()) return {};
  return LibraryName(std::string_view(found->second.data(), found->second.size()));
}

std::string_view PropertyOf(const grpc::AuthContext& context, const char* name) {
  const std::vector<grpc::string_ref> values = context.FindPropertyValues(name);
  return values.empty() ? std::string_view() : std::string_view(values[0].data(), values[0].size());
}

// Converts gRPC's URI of a peer into the form of PeerOf().
std::string AddressOf(const std::string& peer) {
  return absl::StrReplaceAll(peer.substr(peer.find(':') + 1), {{"%5B", "["}, {"%5D", "]"}});
}

}  // namespace

ListenerSecurity::ListenerSecurity(const ServerOptions& options)
    : tls_(options.tls),
      pending_(PendingLogins::For(options, kMaxPendingGrpcLogins)),
      node_(options.node) {}

std::shared_ptr<grpc::ServerCredentials> ListenerSecurity::TlsCredentials() const {
  return std::make_shared<ReloadingCredentials>(tls_);
}

absl::StatusOr<PeerProof> ListenerSecurity::ProofOf(grpc::ServerContext& context) const {
  if (const std::string wanted = HeaderOf(context, kNodeMetadata);
      !wanted.empty() && !node_.empty() && wanted != node_) {
    context.AddTrailingMetadata(kNodeMetadata, node_);
    return MakeError(v1::NOT_READY, node_ + " answers there, but the call is for another node");
  }
  PeerProof proof{.authorization = HeaderOf(context, kAuthorizationMetadata),
                  .client_id = HeaderOf(context, kClientIdMetadata),
                  .library = LibraryOf(context),
                  .forwarded_for = HeaderOf(context, kForwardedForMetadata)};
  if (!has_tls()) return proof;
  const auto connection = context.auth_context();
  proof.is_encrypted = connection != nullptr &&
                       PropertyOf(*connection, GRPC_TRANSPORT_SECURITY_TYPE_PROPERTY_NAME) ==
                           GRPC_SSL_TRANSPORT_SECURITY_TYPE;
  if (proof.is_encrypted) {
    const std::string_view pem = PropertyOf(*connection, GRPC_X509_PEM_CERT_PROPERTY_NAME);
    if (pem.empty()) return proof;
    proof.certificate =
        tls_->Identify(pem, PropertyOf(*connection, GRPC_X509_PEM_CERT_CHAIN_PROPERTY_NAME));
    return proof;
  }
  if (HeaderOf(context, kPrefersTlsMetadata).empty()) {
    if (!needs_login()) return proof;
    ++ProcessConnectionCounters().plain_text;
    LOG_EVERY_T(WARNING, 5) << "refused a call of " << AddressOf(context.peer()) << ": "
                            << kNeedsTlsMessage;
  }
  return MakeError(v1::AUTHENTICATION_FAILED, kNeedsTlsMessage);
}

void ListenerSecurity::MarkLoggedIn(const std::string& peer) const {
  if (needs_login() && !pending_->empty()) pending_->MarkLoggedIn(AddressOf(peer));
}

void ListenerSecurity::CountRefusedCall(const std::string& peer) const {
  if (needs_login() && !pending_->empty()) pending_->CountRefusedCall(AddressOf(peer));
}

}  // namespace conclave::grpc_transport
