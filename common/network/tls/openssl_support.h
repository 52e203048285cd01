#ifndef CONCLAVE_COMMON_NETWORK_TLS_OPENSSL_SUPPORT_H_
#define CONCLAVE_COMMON_NETWORK_TLS_OPENSSL_SUPPORT_H_

#include <memory>
#include <string>

struct bio_st;

namespace conclave {

template <auto Free>
struct OpenSslDeleter {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

// Owns an object of OpenSSL, such as OpenSslPtr<BIO, BIO_free>.
template <class T, auto Free>
using OpenSslPtr = std::unique_ptr<T, OpenSslDeleter<Free>>;

// Returns the reason for the first error in this thread's queue of OpenSSL, and empties the queue.
std::string TakeOpenSslError();

// Returns the bytes of a memory BIO.
std::string ContentsOf(bio_st* memory);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_OPENSSL_SUPPORT_H_
