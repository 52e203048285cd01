#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTER_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "broker/server/fetch/fetch_partition_rotation.h"
#include "broker/server/routing/shard_dispatcher.h"
#include "broker/server/routing/shard_finder.h"
#include "broker/server/services/produce_service.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/server.h"

namespace conclave::broker {

// Serves the requests of clients on a broker with several shards, for both protocols. It splits
// each request by shard, and joins the responses. A connection always uses the same router, so the
// records of a partition keep their order. A router never waits for a disk.
//
// Not thread-safe; use it on `executor`. All references must outlive it. Destroy it after all
// executors have stopped.
class Router {
 public:
  // `shards` has the table of RPC handlers of each shard.
  Router(BrokerId self, std::vector<const MethodTable*> shards, Executor& executor);

  // Aborts the process unless `methods_of_shard` are exactly the methods that v1::Route assigns to
  // shards. A broker with one shard has no router but checks this, too, to detect a wrong route
  // early.
  static void CheckRoutes(std::set<std::string> methods_of_shard);

  // Registers all RPC methods that shards serve; see v1::Route.
  void AddMethods(MethodTable& table);
  void SetImage(const MetadataImage& image) {
    executor().CheckCurrent();
    finder_.SetImage(image);
  }
  void SetStuck(int shard, bool is_stuck) { shards_.SetStuck(shard, is_stuck); }
  Executor& executor() const { return shards_.executor(); }

 private:
  size_t Produce(produce_methods::ProduceRequest request, const RequestContext& caller,
                 ProduceCall::Answer answer);
  void Fetch(v1::FetchRequest request, RequestContext caller,
             Responder<fetch_methods::FetchResponse> respond);

  // Adds a method whose partitions or groups are split by shard.
  template <class Request, class Response>
  void AddSplit(MethodTable& table, const Method<Request, Response>& method);
  // Adds a method whose requests go to the shard of one coordinator.
  void AddForCoordinator(MethodTable& table, const AnyMethod& method);
  // Adds a method that asks all shards and joins their lists.
  void AddList(MethodTable& table, const AnyMethod& method);
  template <class Routed, class In, class Out>
  void AddStream(MethodTable& table, const Method<In, Out>& method);

  ShardDispatcher shards_;
  ShardFinder finder_;
  ProduceService produce_;
  FetchPartitionRotation turns_;
  uint64_t last_stream_ = 0;
  std::map<uint64_t, std::shared_ptr<void>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTER_H_
