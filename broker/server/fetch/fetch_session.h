#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_SESSION_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_SESSION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "broker/server/fetch/fetch_collector.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/long_poll_wait.h"
#include "common/base/budget/fair_budget.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/server_stream.h"
#include "common/network/rpc/session_account.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// A stream of long polls that share their partitions (KIP-227). The work for a fetch depends on the
// partitions that have changed, not on the size of the session. An error of a partition does not
// end the session; it is in every response until the client changes or removes the partition.
//
// Not thread-safe; use it on the shard's executor.
class FetchSession : private MessageHandler<v1::FetchSessionRequest> {
 public:
  using Stream = TypedServerStream<v1::FetchSessionRequest, fetch_methods::FetchResponse>;

  // `on_closed` may destroy this object. `context` must outlive this object.
  FetchSession(const FetchContext& context, std::unique_ptr<Stream> stream,
               const FairBudget& budget, std::function<void()> on_closed)
      : context_(context),
        stream_(std::move(stream)),
        memory_(std::in_place, budget, stream_->context()),
        on_closed_(std::move(on_closed)) {}

  void Start() { stream_->Start(this); }

 private:
  // The topic's name, its id, and the partition.
  using Key = std::tuple<std::string, std::string, int32_t>;

  void OnMessage(v1::FetchSessionRequest request) override;
  void OnHalfClose() override;
  void OnDrained() override { stream_->SetReading(true); }
  void OnClosed(absl::Status) override;

  absl::Status Apply(v1::FetchSessionRequest& request);
  // Frees the memory, and ends the stream.
  void End(const absl::Status& why);
  void Respond(bool all);

  const FetchContext& context_;
  const std::unique_ptr<Stream> stream_;
  std::optional<SessionAccount> memory_;
  std::function<void()> on_closed_;
  std::optional<FetchCollector> collector_;
  // The index of each partition in the collector.
  std::map<Key, size_t> indexes_;
  // The estimated memory in bytes for the partitions in `indexes_` and for the client's rack.
  size_t weight_ = 0;
  // Decides when the current request is answered. It is set while a request waits for its response.
  std::optional<LongPollWait> wait_;
  bool is_half_closed_ = false;
  bool has_ended_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_SESSION_H_
