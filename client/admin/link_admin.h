#ifndef CONCLAVE_CLIENT_ADMIN_LINK_ADMIN_H_
#define CONCLAVE_CLIENT_ADMIN_LINK_ADMIN_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "client/admin/cluster_caller.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/link.pb.h"

namespace conclave::client {

// Manages the links with which a cluster copies topics from other clusters; see link.proto. Like
// AdminClient, it repeats a request only if that is harmless.
//
// Methods may be called from any thread. `done` is called once, on the executor, unless the
// executor stops before. The transport and the executor must outlive the calls.
class LinkAdmin {
 public:
  struct Options {
    // Addresses of one or more brokers or controllers, as host:port.
    std::vector<std::string> bootstrap;
    // The time limit of a request, including all retries.
    Duration timeout = Duration::Seconds(30);
    // How long the client waits for one node before it tries the next one. A broker that has to ask
    // the source cluster may take the whole `timeout`.
    Duration attempt_timeout = Duration::Seconds(10);
  };

  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;

  LinkAdmin(const Options& options, Transport& transport, Executor& executor, Random random);

  // Check, Create and Reconnect send the credentials for the source cluster. Without TLS, the
  // credentials travel unencrypted.
  void Check(v1::CheckLinkRequest request, Done<v1::CheckLinkResponse> done);
  void Create(v1::CreateLinkRequest request, Done<v1::CreateLinkResponse> done);
  void Reconnect(v1::ReconnectLinkRequest request, Done<v1::ReconnectLinkResponse> done);

  void Get(v1::GetLinksRequest request, Done<v1::GetLinksResponse> done);
  void Alter(v1::AlterLinkRequest request, Done<v1::AlterLinkResponse> done);
  void Repair(v1::RepairLinkRequest request, Done<v1::RepairLinkResponse> done);
  void Delete(v1::DeleteLinkRequest request, Done<v1::DeleteLinkResponse> done);

  // Verify, MoveGroups and Promote perform one step or attempt in each call. The response says
  // whether to call again.
  void Verify(v1::VerifyLinkRequest request, Done<v1::VerifyLinkResponse> done);
  void MoveGroups(v1::MoveLinkGroupsRequest request, Done<v1::MoveLinkGroupsResponse> done);
  void Promote(v1::PromoteLinkRequest request, Done<v1::PromoteLinkResponse> done);

 private:
  // Sends a request that only brokers serve.
  template <class Request, class Response>
  void CallBroker(const Method<Request, Response>& method, Request request, Repeatable repeatable,
                  Done<Response> done);
  MonotonicTime Deadline() const { return executor_.clock().Now() + timeout_; }

  const Duration timeout_;
  // This number chooses the broker that the client asks first.
  const size_t broker_choice_;
  Transport& transport_;
  Executor& executor_;
  ClusterCaller caller_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_LINK_ADMIN_H_
