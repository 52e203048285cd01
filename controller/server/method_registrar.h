#ifndef CONCLAVE_CONTROLLER_SERVER_METHOD_REGISTRAR_H_
#define CONCLAVE_CONTROLLER_SERVER_METHOD_REGISTRAR_H_

#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/status/statusor.h"
#include "common/network/rpc/server.h"
#include "controller/server/leader_role.h"
#include "controller/server/topic_permissions.h"

namespace conclave::controller {

// Adds the controller's unary methods to a table. It puts the check of the caller before each
// handler, and decides when the answer may be sent. The handlers run on the leader's executor.
//
// Not thread-safe. The methods refer to `leader`, but not to the registrar.
class MethodRegistrar {
 public:
  // Says which callers a method accepts. Each value includes the checks of the one before it.
  enum class Callers {
    // Refuses a request that carries the id of another cluster.
    kSameCluster,
    // Refuses a broker that knows of a recovery that has replaced this quorum. A broker whose
    // metadata has diverged for another reason is accepted, so that operators can inspect the
    // quorum through it.
    kSameQuorum,
    // This controller must be active, and its log must contain the metadata that a calling broker
    // has applied.
    kSameHistory,
  };

  // Collects what a change needs from other nodes, and then calls `plan` on the leader's executor.
  using Prepare = std::function<void(AnyMessage& request, std::function<void()> plan)>;

  MethodRegistrar(MethodTable& table, LeaderRole& leader) : table_(table), leader_(leader) {}

  // Adds a method that changes metadata. `handle` takes the request, the time and optionally the
  // client's Permissions, and returns an absl::StatusOr<Change<Response>>. It is called only if
  // this controller is active and not overloaded.
  template <class Request, class Response, class Handle>
  void AddChange(const Method<Request, Response>& method, Handle handle,
                 Prepare prepare = nullptr) {
    constexpr bool kChecksItems =
        requires(MetadataImage image, Permissions & client, Request request) {
      ScreenTopics(image, client, request);
    };
    CheckDeclaration(method, kChecksItems);
    AddAnyChange(method, std::move(prepare),
                 [&leader = leader_, handle](AnyMessage message, Permissions& permissions) {
                   Request request = message.Take<Request>();
                   if constexpr (kChecksItems) {
                     const Screened<Response> screened =
                         ScreenTopics(leader.core().speculative(), permissions, request);
                     absl::StatusOr<Change<Response>> change = Change<Response>();
                     if (!screened.denies_all)
                       change = Invoke(handle, permissions, request, leader.Now());
                     if (change.ok() && screened.add_denials)
                       screened.add_denials(change->response);
                     return ToAnyChange(std::move(change));
                   } else {
                     absl::StatusOr<Change<Response>> change =
                         Invoke(handle, permissions, request, leader.Now());
                     if constexpr (requires { HideNamedTopics(permissions, change->response); }) {
                       if (change.ok()) HideNamedTopics(permissions, change->response);
                     }
                     return ToAnyChange(std::move(change));
                   }
                 });
  }

  // Adds a method that reads committed metadata. The controller answers only after a majority has
  // confirmed that it is still the leader, so the answer is never outdated.
  // `read` takes the request and optionally the client's Permissions, and returns an
  // absl::StatusOr<Response>.
  template <class Request, class Response, class Read>
  void AddRead(const Method<Request, Response>& method, Read read) {
    constexpr bool kChecksItems =
        requires(Permissions & client, Request request, Response response) {
      HideTopics(client, request, response);
    };
    CheckDeclaration(method, kChecksItems);
    AddAnyRead(method,
               [read](AnyMessage message, Permissions& permissions) -> absl::StatusOr<AnyMessage> {
                 const Request request = message.Take<Request>();
                 absl::StatusOr<Response> response = Invoke(read, permissions, request);
                 if (!response.ok()) return response.status();
                 if constexpr (kChecksItems) HideTopics(permissions, request, *response);
                 return AnyMessage::Of(*std::move(response));
               });
  }

  // Adds a method that decides itself when it answers. `handle` takes the LeaderRole, the request
  // and a Responder<Response>.
  template <class Request, class Response, class Handle>
  void Add(const Method<Request, Response>& method, Callers callers, Handle handle) {
    CheckDeclaration(method, /*checks_items=*/false);
    AddAny(method, callers,
           [&leader = leader_, handle](AnyMessage&& request, RequestContext&&,
                                       AnyResponder&& respond) {
             handle(leader, request.Take<Request>(), Responder<Response>(std::move(respond)));
           });
  }

 private:
  template <class Handle, class... Arguments>
  static auto Invoke(const Handle& handle, Permissions& permissions,
                     const Arguments&... arguments) {
    if constexpr (std::is_invocable_v<Handle, const Arguments&..., Permissions&>) {
      return handle(arguments..., permissions);
    } else {
      return handle(arguments...);
    }
  }

  // Ends the process if the controller cannot check the callers as the .proto file declares it.
  static void CheckDeclaration(const AnyMethod& method, bool checks_items);
  void AddAny(const AnyMethod& method, Callers callers, AnyHandler handle);
  void AddAnyChange(const AnyMethod& method, Prepare prepare,
                    std::function<AnyChange(AnyMessage, Permissions&)> plan);
  void AddAnyRead(const AnyMethod& method,
                  std::function<absl::StatusOr<AnyMessage>(AnyMessage, Permissions&)> read);

  MethodTable& table_;
  LeaderRole& leader_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METHOD_REGISTRAR_H_
