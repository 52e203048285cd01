#ifndef CONCLAVE_CLIENT_PRODUCER_IDENTITY_SOURCE_H_
#define CONCLAVE_CLIENT_PRODUCER_IDENTITY_SOURCE_H_

#include <functional>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/denial.h"
#include "client/metadata/metadata_cache.h"
#include "client/producer/produce_batch.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client {

// Requests a producer id, and new producer epochs, from any broker (KIP-98, KIP-360). Retries until
// a broker answers. After an authentication or authorization error, it sends no request until its
// owner asks again. All methods and callbacks run on the executor. All references must outlive the
// object.
class IdentitySource {
 public:
  // `changed` is called when the producer id or epoch has changed, and after each failed request.
  IdentitySource(MetadataCache& metadata, Transport& transport, Executor& executor,
                 const Random& random, std::function<void()> changed);
  ~IdentitySource();

  // The current producer id and epoch; not valid before the first answer.
  const ProducerIdentity& current() const { return current_; }
  // Requests a producer id and epoch if there is none.
  void Ensure();
  // Requests a new producer epoch, unless the id and epoch in `failed` have been replaced already.
  void Replace(const ProducerIdentity& failed);
  // Sets a producer id and epoch that come from a transaction coordinator.
  void Set(const ProducerIdentity& identity) { current_ = identity; }

  // The error of the last request; OK if it succeeded.
  const absl::Status& last_failure() const { return last_failure_; }
  // Returns the error of the last request if it was an authentication or authorization error.
  std::optional<Denial> denial() const;

 private:
  void Ask();
  void Answered(const std::string& endpoint, MonotonicTime asked_at,
                absl::StatusOr<v1::InitProducerIdResponse> response);

  MetadataCache& metadata_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  const std::function<void()> changed_;
  ProducerIdentity current_;
  bool asking_ = false;
  TimerId timer_;
  Backoff pause_;
  absl::Status last_failure_;
  // The start time of the last request that has finished.
  MonotonicTime last_asked_at_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_IDENTITY_SOURCE_H_
