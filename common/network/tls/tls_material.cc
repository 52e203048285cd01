#include "common/network/tls/tls_material.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/openssl_support.h"
#include "common/network/tls/pem_file.h"
#include "common/network/tls/private_key.h"

namespace conclave {
namespace {

// The cipher suites for TLS 1.2. All have forward secrecy and authenticated encryption.
constexpr char kCiphers[] = "ECDHE+AES128+AESGCM:ECDHE+AESGCM:ECDHE+CHACHA20";
// AES-128 comes first, because it is the fastest.
constexpr char kTls13Ciphers[] =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";

absl::StatusOr<std::vector<Certificate>> ParseAuthorities(const std::string& pem,
                                                          const std::string& path) {
  if (path.empty()) return std::vector<Certificate>();
  ASSIGN_OR_RETURN(auto authorities, Certificate::ParseAll(pem, path));
  if (std::ranges::none_of(authorities, &Certificate::is_authority)) {
    return MakeError(v1::INVALID_CONFIG, path, " contains no authority, but the certificate of ",
                     authorities.front().names().ToString(), "; use the file ca.crt");
  }
  // An expired authority may stay in the file beside a valid one.
  const auto is_valid = [&](const Certificate& each) { return each.CheckDates(path).ok(); };
  if (std::ranges::none_of(authorities, is_valid)) return authorities.front().CheckDates(path);
  return authorities;
}

absl::Status MakeServerContext(TlsMaterial& material, const PrivateKey& key,
                               const TlsPaths& paths) {
  material.server_context.reset(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX* const context = material.server_context.get();
  bool is_usable = context != nullptr && SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) &&
                   SSL_CTX_set_cipher_list(context, kCiphers) &&
                   SSL_CTX_set_ciphersuites(context, kTls13Ciphers) &&
                   SSL_CTX_use_certificate(context, material.chain.front().native()) &&
                   SSL_CTX_use_PrivateKey(context, key.native()) &&
                   SSL_CTX_set1_verify_cert_store(context, material.user_trust.native());
  for (size_t i = 1; is_usable && i < material.chain.size(); ++i) {
    is_usable = SSL_CTX_add1_chain_cert(context, material.chain[i].native());
  }
  if (!is_usable) {
    return MakeError(v1::INVALID_CONFIG, "OpenSSL refuses the certificate in ", paths.cert_file,
                     ": ", TakeOpenSslError());
  }
  // The names let a client with several certificates choose the right one.
  for (const auto* list : {&material.authorities, &material.client_authorities}) {
    for (const Certificate& authority : *list) SSL_CTX_add_client_CA(context, authority.native());
  }
  // A server without authorities asks for no certificate, because a browser would ask its user.
  if (!material.authorities.empty()) SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  // Sessions are not resumed, so every connection shows its certificate.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_read_ahead(context, 1);
  return absl::OkStatus();
}

absl::Status ParseOwnCertificate(const TlsTexts& texts, const TlsPaths& paths,
                                 TlsMaterial& material) {
  ASSIGN_OR_RETURN(material.chain, Certificate::ParseAll(texts.cert, paths.cert_file));
  ASSIGN_OR_RETURN(const PrivateKey key, PrivateKey::Parse(texts.key, paths.key_file));
  if (!material.chain.front().BelongsTo(key)) {
    return MakeError(v1::INVALID_CONFIG, "the key in ", paths.key_file,
                     " does not belong to the certificate in ", paths.cert_file,
                     "; copy both files from the same directory");
  }
  RETURN_IF_ERROR(material.chain.front().CheckDates(paths.cert_file));
  material.key_pem = key.ToPem();
  return MakeServerContext(material, key, paths);
}

}  // namespace

absl::StatusOr<TlsTexts> TlsTexts::Read(const TlsPaths& paths) {
  TlsTexts texts;
  for (const auto& [path, text] : {std::pair{&paths.ca_file, &texts.ca},
                                   {&paths.cert_file, &texts.cert},
                                   {&paths.key_file, &texts.key},
                                   {&paths.client_ca_file, &texts.client_ca}}) {
    if (path->empty()) continue;
    ASSIGN_OR_RETURN(*text, ReadPemFile(*path));
  }
  return texts;
}

absl::StatusOr<std::shared_ptr<const TlsMaterial>> TlsMaterial::Parse(const TlsTexts& texts,
                                                                      const TlsPaths& paths) {
  if (paths.cert_file.empty() != paths.key_file.empty()) {
    return MakeError(v1::INVALID_CONFIG, "a certificate and its key are needed together, but only ",
                     paths.cert_file, paths.key_file, " is given");
  }
  auto material = std::make_shared<TlsMaterial>();
  ASSIGN_OR_RETURN(material->authorities, ParseAuthorities(texts.ca, paths.ca_file));
  ASSIGN_OR_RETURN(material->client_authorities,
                   ParseAuthorities(texts.client_ca, paths.client_ca_file));
  std::vector<Certificate> all = material->authorities;
  all.insert(all.end(), material->client_authorities.begin(), material->client_authorities.end());
  material->cluster_trust = TrustStore(material->authorities);
  material->user_trust = TrustStore(all);
  if (!paths.cert_file.empty()) RETURN_IF_ERROR(ParseOwnCertificate(texts, paths, *material));
  return material;
}

}  // namespace conclave
