#ifndef CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_HANDSHAKE_H_
#define CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_HANDSHAKE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/link/connection/scram_client.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"
#include "common/data/kafka/api_key.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

inline constexpr char kLinkClientId[] = "conclave-link";

// The first requests of a connection to a source: ApiVersions, and the login with SASL. It does no
// I/O. Its error messages do not name the source's broker, and may contain unescaped bytes from
// that broker.
class SourceHandshake {
 public:
  // `login` must outlive this object.
  explicit SourceHandshake(const v1::LinkLogin& login) : login_(login) {}

  // Returns the first request.
  Buffer Start();
  // Handles the response in `frame`, and returns the next request. The result is empty if the
  // handshake is complete.
  absl::StatusOr<Buffer> Continue(const Buffer& frame);

  bool has_versions() const { return step_ != Step::kVersions; }
  bool is_complete() const { return step_ == Step::kComplete; }
  // Returns the highest version in the range that the broker has, or UNSUPPORTED_VERSION.
  absl::StatusOr<int16_t> ChooseVersion(kafka::ApiKey key, int16_t min, int16_t max) const;
  // The broker accepts requests for this long after the login (KIP-368); nullopt: without a limit.
  std::optional<Duration> session_lifetime() const { return session_lifetime_; }

 private:
  enum class Step { kVersions, kMechanism, kAuthentication, kComplete };

  absl::StatusOr<Buffer> OnVersions(const Buffer& frame);
  absl::StatusOr<Buffer> OnMechanism(const Buffer& frame);
  absl::StatusOr<Buffer> OnAuthentication(const Buffer& frame);
  Buffer Authenticate(std::string bytes);
  template <class Request>
  Buffer Write(const Request& request);
  template <class Response>
  absl::StatusOr<Response> Read(const Buffer& frame) const;

  const v1::LinkLogin& login_;
  Step step_ = Step::kVersions;
  // The version and the correlation id of the last request.
  int16_t version_ = 0;
  int32_t correlation_id_ = 0;
  // The lowest and the highest version of each API key.
  std::map<int16_t, std::pair<int16_t, int16_t>> versions_;
  std::optional<ScramClient> scram_;
  std::optional<Duration> session_lifetime_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_HANDSHAKE_H_
