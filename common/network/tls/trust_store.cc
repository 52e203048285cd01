#include "common/network/tls/trust_store.h"

#include <glog/logging.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>

#include "common/base/error/error.h"
#include "common/network/tls/openssl_support.h"

namespace conclave {
namespace {

void FreeCertificateStack(STACK_OF(X509) * stack) { sk_X509_free(stack); }

}  // namespace

TrustStore::TrustStore(const std::vector<Certificate>& authorities)
    : store_(X509_STORE_new(), X509_STORE_free) {
  for (const Certificate& authority : authorities) {
    CHECK(X509_STORE_add_cert(native(), authority.native())) << TakeOpenSslError();
  }
}

absl::StatusOr<WallTime> TrustStore::Verify(const std::vector<Certificate>& chain,
                                            Purpose purpose) const {
  const OpenSslPtr<STACK_OF(X509), FreeCertificateStack> untrusted(sk_X509_new_null());
  for (const Certificate& certificate : chain) sk_X509_push(untrusted.get(), certificate.native());
  const OpenSslPtr<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
  const bool is_verified =
      X509_STORE_CTX_init(context.get(), native(), chain.front().native(), untrusted.get()) == 1 &&
      X509_STORE_CTX_set_default(context.get(),
                                 purpose == Purpose::kClient ? "ssl_client" : "ssl_server") == 1 &&
      X509_verify_cert(context.get()) == 1;
  ERR_clear_error();
  if (!is_verified) {
    return MakeError(v1::INVALID_CONFIG,
                     X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get())));
  }
  WallTime expiry = chain.front().not_after();
  const STACK_OF(X509)* const path = X509_STORE_CTX_get0_chain(context.get());
  for (int i = 0; i < sk_X509_num(path); ++i) {
    X509_up_ref(sk_X509_value(path, i));
    expiry = std::min(expiry, Certificate(sk_X509_value(path, i)).not_after());
  }
  return expiry;
}

}  // namespace conclave
