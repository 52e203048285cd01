#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/server/routing/routed_stream.h"
#include "broker/server/routing/shard_stream.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::broker {

// A FetchStream for the partitions of several shards. It joins the first messages of all shards,
// because the client's first message must name every partition. It forwards later messages one by
// one. A shard sends its next message after the client's stream has accepted the previous one.
class RoutedFetchStream : public RoutedStream<v1::FetchRequest, fetch_methods::FetchResponse> {
 public:
  using RoutedStream::RoutedStream;

 private:
  using Part = ShardStream<v1::FetchRequest, fetch_methods::FetchResponse>;

  void OnMessage(v1::FetchRequest request) override;
  void OnDrained() override;
  void CloseParts() override { parts_.clear(); }
  void OnResponse(int shard, fetch_methods::FetchResponse response);
  void OnPartClosed(int shard, const absl::Status& why);
  void SendFirstResponse();

  std::map<int, Part> parts_;
  // These three are needed until the first message has been sent: the shard of each partition of
  // the request, the first message of each shard, and the end of a shard's stream.
  std::vector<int> order_;
  std::map<int, fetch_methods::FetchResponse> first_responses_;
  std::optional<absl::Status> end_;
  int32_t max_bytes_ = 0;
  std::vector<int64_t> start_offsets_;
  // The shards that wait for the client's stream.
  std::set<int> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_FETCH_STREAM_H_
