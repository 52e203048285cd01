#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_INTER_BROKER_CLIENT_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_INTER_BROKER_CLIENT_H_

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/client.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {

// Returns the unfenced broker that advertises `endpoint`; kNoBroker unless there is exactly one.
BrokerId ActiveBrokerAt(const MetadataImage& image, const std::string& endpoint);

// Calls the broker that leads a partition or coordinates a key, which may be this broker. It does
// not repeat a call.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped. All references must
// outlive it.
class InterBrokerClient {
 public:
  template <class Response>
  using Done = std::function<void(const absl::StatusOr<Response>&)>;

  // The default timeout of a call. It exceeds the three seconds for which a coordinator may delay a
  // response while it writes transaction markers.
  static constexpr Duration kTimeout = Duration::Seconds(5);

  // `image` is the current metadata of the shard.
  InterBrokerClient(ClusterId cluster_id, const MetadataImage& image, Transport& transport,
                    Executor& executor)
      : cluster_id_(cluster_id), image_(image), transport_(transport), executor_(executor) {}

  const MetadataImage& image() const { return image_; }
  Executor& executor() const { return executor_; }

  // Return the address of the leader; COORDINATOR_NOT_AVAILABLE if there is none.
  absl::StatusOr<std::string> LeaderOf(const PartitionId& id) const;
  absl::StatusOr<std::string> CoordinatorOf(const char* topic, const std::string& key) const;
  absl::StatusOr<std::string> CoordinatorOf(ProducerId producer) const;

  // Sends `request` to `endpoint`. Calls `done` in a later task, also if `endpoint` is an error.
  template <class Request, class Response>
  void Call(const absl::StatusOr<std::string>& endpoint, const Method<Request, Response>& method,
            Request request, std::type_identity_t<Done<Response>> done,
            Duration timeout = kTimeout) {
    if (!endpoint.ok()) return executor_.Post([done, why = endpoint.status()] { done(why); });
    // A request without a `cluster_id` field must use topic ids, which match nothing in another
    // cluster.
    if constexpr (requires { request.cluster_id(); }) request.set_cluster_id(cluster_id_.ToBytes());
    CallMethod(transport_, *endpoint, method, request,
               {.deadline = executor_.clock().Now() + timeout,
                .connection = kConnectionForClients,
                .node = NodeLabel(ActiveBrokerAt(image_, *endpoint))},
               executor_, std::move(done));
  }

  // Asks the transaction coordinator to verify that a write belongs to an open transaction. Every
  // temporary error becomes COORDINATOR_NOT_AVAILABLE.
  void Verify(v1::VerifyTransactionRequest request,
              const Done<v1::VerifyTransactionResponse>& done);

  // Returns INCONSISTENT_CLUSTER_ID if a request names another cluster.
  absl::Status CheckCluster(const std::string& cluster_id) const;
  // Adds a method for the brokers of this cluster to a MethodTable. `answer` returns the response
  // at once.
  template <class Table, class Request, class Response, class Answer>
  void Serve(Table& table, const Method<Request, Response>& method, Answer answer) const {
    table.Unary(method, executor_,
                [this, answer](const Request& request, const auto&, auto respond) {
                  if (absl::Status ours = CheckCluster(request.cluster_id()); !ours.ok())
                    return respond(ours);
                  respond(answer(request));
                });
  }

 private:
  const ClusterId cluster_id_;
  const MetadataImage& image_;
  Transport& transport_;
  Executor& executor_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_INTER_BROKER_CLIENT_H_
