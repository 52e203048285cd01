#include "common/network/tls/testing/tls_test_client.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <csignal>

#include "common/network/tls/openssl_support.h"
#include "common/network/tls/tls_material.h"

namespace conclave {

FileDescriptor ConnectToLoopback(uint16_t port, const char* source) {
  FileDescriptor connection(socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  inet_pton(AF_INET, source, &address.sin_addr);
  PCHECK(bind(connection.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  PCHECK(connect(connection.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  return connection;
}

TlsTestClient::TlsTestClient(uint16_t port, const TlsFiles* files)
    : socket_(ConnectToLoopback(port)) {
  std::signal(SIGPIPE, SIG_IGN);
  if (files == nullptr) return;
  const OpenSslPtr<SSL_CTX, SSL_CTX_free> context(SSL_CTX_new(TLS_client_method()));
  const auto material = files->material();
  SSL_CTX_set1_verify_cert_store(context.get(), material->cluster_trust.native());
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  if (!material->chain.empty()) {
    CHECK(SSL_CTX_use_certificate(context.get(), material->chain.front().native()));
    CHECK(
        SSL_CTX_use_PrivateKey(context.get(), PrivateKey::Parse(material->key_pem, "")->native()));
  }
  ssl_ = SSL_new(context.get());
  SSL_set_fd(ssl_, socket_.get());
  CHECK_EQ(SSL_connect(ssl_), 1) << TakeOpenSslError();
}

TlsTestClient::~TlsTestClient() { SSL_free(ssl_); }

void TlsTestClient::Send(std::string_view bytes) {
  if (ssl_ != nullptr) {
    SSL_write(ssl_, bytes.data(), static_cast<int>(bytes.size()));
  } else {
    send(socket_.get(), bytes.data(), bytes.size(), 0);
  }
}

std::string TlsTestClient::Receive(size_t size) {
  std::string bytes(size, '\0');
  size_t filled = 0;
  while (filled < size) {
    const ssize_t more = ssl_ != nullptr
                             ? SSL_read(ssl_, &bytes[filled], static_cast<int>(size - filled))
                             : recv(socket_.get(), &bytes[filled], size - filled, 0);
    if (more <= 0) break;
    filled += static_cast<size_t>(more);
  }
  return bytes.substr(0, filled);
}

}  // namespace conclave
