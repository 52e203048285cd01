#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/server/routing/client_stream_to_shard.h"
#include "broker/server/routing/routed_stream.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::broker {

// A FetchStream for the partitions of several shards. It joins the first messages of all shards,
// because the client's first message must name every partition. It forwards later messages one by
// one. A shard sends its next message after the client's stream has accepted the previous one.
class RoutedFetchStream : public RoutedStream<v1::FetchRequest, fetch_methods::FetchResponse> {
 public:
  using RoutedStream::RoutedStream;

 private:
  using Part = ClientStreamToShard<v1::FetchRequest, fetch_methods::FetchResponse>;

  void OnMessage(v1::FetchRequest request) override;
  void OnDrained() override;
  void CloseParts() override { parts_.clear(); }
  void OnResponse(int shard, fetch_methods::FetchResponse response);
  void OnPartClosed(int shard, const absl::Status& why);
  void SendFirstResponse();

  std::map<int, Part> parts_;
  // The shard of each partition of the request. It is needed only for the first response.
  std::vector<int> order_;
  // The first message of each shard, kept until the client's first response is sent.
  std::map<int, fetch_methods::FetchResponse> first_responses_;
  // The final status of a shard's stream, if that stream ended before the client's first response
  // was sent.
  std::optional<absl::Status> end_;
  int32_t max_bytes_ = 0;
  std::vector<int64_t> start_offsets_;
  // The shards that are paused until the client's stream accepts more messages.
  std::set<int> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_
