#ifndef CONCLAVE_COMMON_NETWORK_TLS_KAFKA_SUBJECT_H_
#define CONCLAVE_COMMON_NETWORK_TLS_KAFKA_SUBJECT_H_

#include <string>

#include "common/network/tls/certificate.h"

namespace conclave {

// Returns the subject as Kafka writes it in a principal. That is the form of RFC 2253 which Java's
// X500Principal uses. It differs from OpenSSL's for e-mail addresses and letters beyond ASCII.
std::string KafkaSubjectOf(const Certificate& certificate);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_KAFKA_SUBJECT_H_
