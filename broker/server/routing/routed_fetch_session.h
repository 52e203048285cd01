#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_SESSION_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_SESSION_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "broker/server/fetch/fetch_mode.h"
#include "broker/server/routing/client_stream_to_shard.h"
#include "broker/server/routing/fetch_session_routes.h"
#include "broker/server/routing/routed_stream.h"
#include "common/network/rpc/joint_wait.h"

namespace conclave::broker {

// A FetchSession for the partitions of several shards. Each shard has a session of its own, and
// answers each request. If the session of one shard ends, the client's session ends, too.
class RoutedFetchSession
    : public RoutedStream<v1::FetchSessionRequest, fetch_methods::FetchResponse> {
 public:
  using RoutedStream::RoutedStream;

 private:
  using Part = ClientStreamToShard<v1::FetchSessionRequest, fetch_methods::FetchResponse>;

  void OnMessage(v1::FetchSessionRequest request) override;
  void OnHalfClose() override;
  void OnDrained() override { stream_->SetReading(true); }
  void CloseParts() override { parts_.clear(); }
  Part& PartOf(int shard);
  void OnResponse(fetch_methods::FetchResponse response);
  void Respond();

  const std::shared_ptr<JointWait> joint_wait_ = std::make_shared<JointWait>();
  FetchSessionRoutes routes_;
  std::map<int, Part> parts_;
  bool has_begun_ = false;
  // The first request sets the mode for the whole session.
  FetchMode mode_;
  // The number of shards that have returned records for the latest request. The next request
  // divides its size limit by this number.
  size_t busy_shards_ = SIZE_MAX;
  // The number of shards that have not answered the current request yet.
  size_t unanswered_ = 0;
  int32_t max_bytes_ = 0;
  fetch_methods::FetchResponse response_;
  bool is_half_closed_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_SESSION_H_
