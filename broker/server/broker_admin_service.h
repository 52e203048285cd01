#ifndef CONCLAVE_BROKER_SERVER_BROKER_ADMIN_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_BROKER_ADMIN_SERVICE_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/server/shards/shard_set.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/method_statistics.h"
#include "common/network/rpc/permissions.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/server.h"
#include "common/security/access/node_gate.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::broker {

// Serves the administrative requests that concern one broker itself, and not the cluster.
//
// Not thread-safe; use it on `executor`, the node's executor. The references must outlive it.
class BrokerAdminService {
 public:
  // Adds the broker-wide state, which no shard owns, to the response.
  using DescribeNode = std::function<void(v1::DescribeBrokerResponse&)>;

  BrokerAdminService(const BrokerConfig& config, ClusterId cluster_id, const MetadataImage& image,
                     ShardSet& shards, Executor& executor, DescribeNode describe_node)
      : config_(config),
        cluster_id_(cluster_id),
        image_(image),
        shards_(shards),
        executor_(executor),
        describe_node_(std::move(describe_node)) {}

  void AddMethods(MethodTable& table, security::NodeGate& gate);
  // Returns INCONSISTENT_CLUSTER_ID if a request is for another cluster. Requests without a cluster
  // id are always accepted. Thread-safe.
  absl::Status CheckCluster(const std::string& bytes) const;
  // Adds a method whose requests pass CheckCluster() before they reach `handle`.
  template <class Request, class Response, class Handle>
  void AddChecked(MethodTable& table, const Method<Request, Response>& method, Handle handle) {
    table.Unary(method, executor_,
                [this, handle](const Request& request, const RequestContext& caller,
                               Responder<Response> respond) {
                  const absl::Status ours = CheckCluster(request.cluster_id());
                  ours.ok() ? handle(request, caller, std::move(respond)) : respond(ours);
                });
  }

 private:
  void DescribeSelf(const v1::DescribeBrokerRequest& request, Permissions& permissions,
                    Responder<v1::DescribeBrokerResponse> respond);

  const BrokerConfig& config_;
  const ClusterId cluster_id_;
  const MetadataImage& image_;
  ShardSet& shards_;
  Executor& executor_;
  const DescribeNode describe_node_;
  std::vector<std::shared_ptr<MethodStatistics>> produce_statistics_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_ADMIN_SERVICE_H_
