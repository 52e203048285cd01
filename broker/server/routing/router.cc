#include "broker/server/routing/router.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include <utility>

#include "broker/server/routing/fetch_limits.h"
#include "broker/server/routing/request_splitter.h"
#include "broker/server/routing/routed_fetch_session.h"
#include "broker/server/routing/routed_fetch_stream.h"
#include "broker/server/routing/routed_member_stream.h"
#include "broker/server/routing/routed_share_session.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/joint_wait.h"
#include "common/network/rpc/routes.h"

namespace conclave::broker {

namespace {

int ShardOfCoordinator(const ShardFinder& finder, const google::protobuf::Message& request,
                       const google::protobuf::FieldDescriptor& key) {
  const google::protobuf::Reflection& reflection = *request.GetReflection();
  if (key.name() == "producer_id")
    return finder.ShardOfTransaction(ProducerId(reflection.GetInt64(request, &key)));
  const std::string name = reflection.GetString(request, &key);
  return key.name() == "group" ? finder.ShardOf(name) : finder.ShardOfTransaction(name);
}

}  // namespace

Router::Router(BrokerId self, std::vector<const MethodTable*> shards, Executor& executor)
    : shards_(std::move(shards), executor),
      finder_(self, shards_),
      produce_(std::bind_front(&Router::Produce, this), executor) {}

size_t Router::Produce(produce_methods::ProduceRequest request, const RequestContext& caller,
                       ProduceCall::Answer answer) {
  size_t bytes = request.message.ByteSizeLong();
  for (const Buffer& batch : request.payloads) bytes += batch.size();
  RequestSplitter<produce_methods::ProduceRequest, v1::ProduceResponse>(std::move(request), finder_)
      .Send(shards_, produce_methods::kProduceWithPayloads, caller, std::move(answer));
  return bytes;
}

void Router::Fetch(v1::FetchRequest request, RequestContext caller,
                   Responder<fetch_methods::FetchResponse> respond) {
  if (absl::Status valid = CheckFetchRequest(request); !valid.ok()) return respond(valid);
  std::vector<int64_t> offsets;
  for (const v1::FetchPartition& asked : request.partitions()) offsets.push_back(asked.offset());
  const int32_t max_bytes = request.max_bytes();
  size_t& turn = turns_.FirstPartition(caller.peer, request);
  RequestSplitter<v1::FetchRequest, fetch_methods::FetchResponse> split(std::move(request),
                                                                        finder_);
  for (auto& [shard, part] : split.parts())
    part.set_max_bytes(MaxBytesOfPart(max_bytes, split.parts().size()));
  caller.joint_wait = std::make_shared<JointWait>();
  split.Send(shards_, fetch_methods::kFetchWithPayloads, caller,
             [respond, offsets = std::move(offsets), max_bytes,
              &turn](fetch_methods::FetchResponse response) mutable {
               DropExcess(response, max_bytes, turn,
                          [&](int index) { return offsets[static_cast<size_t>(index)]; });
               respond(std::move(response));
             });
}

// An incomplete list would look like a complete one, so the error of one shard fails the request.
// The coordinators of a stuck shard are moving to other brokers.
void Router::AddList(MethodTable& table, const AnyMethod& method) {
  table.AnyUnary(method, executor(),
                 [this, method](const AnyMessage& request, const RequestContext& caller,
                                AnyResponder respond) {
                   FutureGroup<absl::StatusOr<AnyMessage>> lists;
                   for (int shard = 0; shard < shards_.count(); ++shard) {
                     if (shards_.IsStuck(shard) && shard != finder_.AnyShard()) continue;
                     shards_.Call(shard, method.name, request, caller, lists.Add());
                   }
                   lists.All().Then([method, respond](const auto& parts) mutable {
                     AnyMessage joined(method.response);
                     for (const absl::StatusOr<AnyMessage>& part : parts) {
                       if (!part.ok()) return respond(part.status());
                       joined.proto().MergeFrom(part->proto());
                     }
                     respond(std::move(joined));
                   });
                 });
}

template <class Request, class Response>
void Router::AddSplit(MethodTable& table, const Method<Request, Response>& method) {
  table.Unary(
      method, executor(),
      [this, method](Request request, const RequestContext& caller, Responder<Response> respond) {
        // Any shard can answer an invalid request with the right error.
        if (ItemsOf(request).empty() || ItemsOf(request).size() > kMostPartitionsPerRequest) {
          return shards_.Call(finder_.AnyShard(), method.name, AnyMessage::Of(std::move(request)),
                              caller, static_cast<AnyResponder&>(respond));
        }
        RequestSplitter<Request, Response>(std::move(request), finder_)
            .Send(shards_, method, caller, respond);
      });
}

void Router::AddForCoordinator(MethodTable& table, const AnyMethod& method) {
  table.AnyUnary(method, executor(),
                 [this, method, &key = *MethodRule(method.name).key_field()](
                     AnyMessage request, const RequestContext& caller, AnyResponder respond) {
                   const int shard = ShardOfCoordinator(finder_, request.proto(), key);
                   shards_.Call(shard, method.name, std::move(request), caller, std::move(respond));
                 });
}

template <class Routed, class In, class Out>
void Router::AddStream(MethodTable& table, const Method<In, Out>& method) {
  table.Stream<In, Out>(
      method, executor(), [this](std::unique_ptr<TypedServerStream<In, Out>> stream) {
        const uint64_t number = ++last_stream_;
        const auto routed = std::make_shared<Routed>(typename Routed::Setup{
            shards_, finder_, std::move(stream), [this, number] { streams_.erase(number); }});
        streams_.emplace(number, routed);
        routed->Start();
      });
}

void Router::AddMethods(MethodTable& table) {
  produce_.AddMethods(table);
  table.Unary(fetch_methods::kFetchWithPayloads, executor(), std::bind_front(&Router::Fetch, this));
  AddStream<RoutedFetchStream>(table, fetch_methods::kFetchStreamWithPayloads);
  AddStream<RoutedFetchSession>(table, fetch_methods::kFetchSessionWithPayloads);
  AddStream<RoutedMemberStream>(table, group_methods::kMember);
  AddStream<RoutedShareSession>(table, share_methods::kShareSessionWithPayloads);
  routes::ToChosenShards([&](const AnyMethod& method) {
    CHECK(table.Names().contains(method.name)) << "the router has no code for " << method.name;
  });
  routes::ToShardsOfItems([&](const auto& method) { AddSplit(table, method); });
  routes::ToAllShards([&](const AnyMethod& method) { AddList(table, method); });
  routes::ToCoordinator([&](const AnyMethod& method) { AddForCoordinator(table, method); });
}

void Router::CheckRoutes(std::set<std::string> methods_of_shard) {
  const auto expect = [&](const AnyMethod& method) {
    CHECK(methods_of_shard.erase(method.name) == 1)
        << "the route of " << method.name << " leads to the shards, but they do not register it";
  };
  routes::ToChosenShards(expect);
  routes::ToShardsOfItems(expect);
  routes::ToAllShards(expect);
  routes::ToCoordinator(expect);
  CHECK(methods_of_shard.empty()) << "the shards register " << *methods_of_shard.begin()
                                  << ", but its route does not lead to them";
}

}  // namespace conclave::broker
