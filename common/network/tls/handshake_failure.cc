#include "common/network/tls/handshake_failure.h"

#include <glog/logging.h>

#include <utility>

#include "common/network/sockets/connection_counters.h"

namespace conclave {

std::string_view HandshakeAdvice(std::string_view reason) {
  static constexpr std::pair<std::string_view, std::string_view> kAdvice[] = {
      {"alert unknown ca",
       "The peer does not trust the authority of this node; give it the cluster's ca.crt"},
      {"alert certificate expired", "The certificate of this node has expired; renew it"},
      {"alert bad certificate",
       "The peer refuses the certificate of this node; check its hosts and the peer's ca.crt"},
      {"alert certificate unknown",
       "The peer refuses the certificate of this node; check its hosts and the peer's ca.crt"},
      {"certificate has expired", "The certificate of the peer has expired; renew it"},
      {"certificate verify failed",
       "The peer's certificate has expired, or this node does not trust its authority"},
      {"wrong version number", "The peer does not use TLS"},
      {"unsupported protocol", "The peer must use TLS 1.2 or 1.3"}};
  for (const auto& [symptom, advice] : kAdvice) {
    if (reason.find(symptom) != std::string_view::npos) return advice;
  }
  return {};
}

void ReportHandshakeFailure(const std::string& peer, std::string_view reason) {
  ++ProcessConnectionCounters().failed_handshakes;
  const std::string_view advice = HandshakeAdvice(reason);
  LOG_EVERY_T(WARNING, 1) << "a TLS handshake " << (peer.empty() ? "" : "with " + peer + " ")
                          << "has failed (" << reason << ")" << (advice.empty() ? "" : ". ")
                          << advice;
}

}  // namespace conclave
