#include "common/network/tls/tls_session.h"

#include <glog/logging.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/handshake_failure.h"
#include "common/network/tls/openssl_support.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

constexpr size_t kLargeReadBytes = 128 << 10;

// Returns a BIO that appends all bytes to `output`.
BIO* NewAppendingBio(std::string& output) {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "append");
    BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
      static_cast<std::string*>(BIO_get_data(bio))->append(bytes, static_cast<size_t>(size));
      return size;
    });
    BIO_meth_set_ctrl(
        made, [](BIO*, int command, long, void*) -> long { return command == BIO_CTRL_FLUSH; });
    return made;
  }();
  BIO* const bio = BIO_new(method);
  BIO_set_data(bio, &output);
  BIO_set_init(bio, 1);
  return bio;
}

std::string PemOf(X509* certificate) {
  X509_up_ref(certificate);
  return Certificate(certificate).ToPem();
}

}  // namespace

TlsSession::TlsSession(int socket, std::shared_ptr<TlsFiles> files)
    : socket_(socket),
      files_(std::move(files)),
      ssl_(SSL_new(files_->material()->server_context.get())) {
  CHECK(ssl_ != nullptr) << TakeOpenSslError();
  SSL_set_bio(ssl_, BIO_new_socket(socket, BIO_NOCLOSE), NewAppendingBio(unsent_));
  SSL_set_accept_state(ssl_);
}

TlsSession::TlsSession(int socket, ssl_ctx_st* context, const std::string& server_name)
    : socket_(socket), ssl_(SSL_new(context)) {
  CHECK(ssl_ != nullptr) << TakeOpenSslError();
  SSL_set_bio(ssl_, BIO_new_socket(socket, BIO_NOCLOSE), NewAppendingBio(unsent_));
  if (!server_name.empty()) SSL_set_tlsext_host_name(ssl_, server_name.c_str());
  SSL_set_connect_state(ssl_);
}

TlsSession::~TlsSession() { SSL_free(ssl_); }

bool TlsSession::is_established() const { return SSL_is_init_finished(ssl_) == 1; }

bool TlsSession::has_peer_certificate() const { return SSL_get0_peer_certificate(ssl_) != nullptr; }

bool TlsSession::has_refused_certificate() const {
  return SSL_get_verify_result(ssl_) != X509_V_OK;
}

void TlsSession::UseLargeReads() { SSL_set_default_read_buffer_len(ssl_, kLargeReadBytes); }

absl::StatusOr<size_t> TlsSession::Read(std::span<char> into) {
  ERR_clear_error();
  size_t size = 0;
  if (SSL_read_ex(ssl_, into.data(), into.size(), &size) == 1) {
    if (files_ && !proof_.is_encrypted) IdentifyClient();
    return size;
  }
  const int error = SSL_get_error(ssl_, 0);
  if (error != SSL_ERROR_WANT_READ) return ReadError(error);
  RETURN_IF_ERROR(Flush());
  return 0;
}

absl::Status TlsSession::ReadError(int error) {
  if (error == SSL_ERROR_ZERO_RETURN)
    return absl::CancelledError("the client has closed the connection");
  if (error != SSL_ERROR_SSL) return absl::UnavailableError(std::strerror(errno));
  std::string reason = TakeOpenSslError();
  if (const auto result = SSL_get_verify_result(ssl_); result != X509_V_OK) {
    absl::StrAppend(&reason, ": ", X509_verify_cert_error_string(result));
  }
  if (files_ && !proof_.is_encrypted) ReportHandshakeFailure(PeerOf(socket_), reason);
  // The alert tells the peer the reason, if it is still there.
  Flush().IgnoreError();
  return absl::UnavailableError("TLS has failed: " + reason);
}

void TlsSession::IdentifyClient() {
  proof_.is_encrypted = true;
  X509* const certificate = SSL_get0_peer_certificate(ssl_);
  if (certificate == nullptr) return;
  std::string intermediates;
  const STACK_OF(X509)* const chain = SSL_get_peer_cert_chain(ssl_);
  for (int i = 0; i < sk_X509_num(chain); ++i) intermediates += PemOf(sk_X509_value(chain, i));
  proof_.certificate = files_->Identify(PemOf(certificate), intermediates);
}

absl::Status TlsSession::Write(std::string_view bytes) {
  size_t written = 0;
  if (bytes.empty() || SSL_write_ex(ssl_, bytes.data(), bytes.size(), &written) == 1)
    return absl::OkStatus();
  return absl::UnavailableError("TLS has failed: " + TakeOpenSslError());
}

void TlsSession::WriteEnd() {
  SSL_shutdown(ssl_);
  ERR_clear_error();
}

absl::Status TlsSession::Flush() {
  while (unsent_bytes() > 0) {
    const ssize_t sent = send(socket_, unsent_.data() + sent_, unsent_bytes(), MSG_NOSIGNAL);
    if (sent >= 0) {
      sent_ += static_cast<size_t>(sent);
    } else if (errno == EAGAIN) {
      return absl::OkStatus();
    } else if (errno != EINTR) {
      return absl::UnavailableError(std::strerror(errno));
    }
  }
  // An idle connection keeps no memory.
  std::string().swap(unsent_);
  sent_ = 0;
  return absl::OkStatus();
}

}  // namespace conclave
