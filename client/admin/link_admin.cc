#include "client/admin/link_admin.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/link_methods.h"

namespace conclave::client {
namespace {

absl::StatusOr<std::vector<std::string>> ActiveBrokerEndpoints(
    const absl::StatusOr<v1::DescribeClusterResponse>& cluster, size_t first) {
  if (!cluster.ok()) return cluster.status();
  std::vector<std::string> endpoints;
  for (const v1::BrokerDescription& broker : cluster->brokers()) {
    if (broker.state() == v1::BROKER_LIFECYCLE_ACTIVE) endpoints.push_back(broker.endpoint());
  }
  if (endpoints.empty()) {
    return MakeError(v1::NOT_READY,
                     "the cluster has no active broker; see 'conclave cluster health'");
  }
  std::swap(endpoints.front(), endpoints[first % endpoints.size()]);
  return endpoints;
}

}  // namespace

LinkAdmin::LinkAdmin(const Options& options, Transport& transport, Executor& executor,
                     Random random)
    : timeout_(options.timeout),
      broker_choice_(random.Next()),
      transport_(transport),
      executor_(executor),
      caller_({options.bootstrap, options.timeout, options.attempt_timeout}, transport, executor) {}

template <class Request, class Response>
void LinkAdmin::CallBroker(const Method<Request, Response>& method, Request request,
                           Repeatable repeatable, Done<Response> done) {
  auto call =
      [&transport = transport_, &executor = executor_, timeout = timeout_, choice = broker_choice_,
       deadline = Deadline(), method, request = std::move(request), repeatable,
       done = std::move(done)](absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
        const auto endpoints = ActiveBrokerEndpoints(cluster, choice);
        if (!endpoints.ok()) return done(endpoints.status());
        if (request.cluster_id().empty()) request.set_cluster_id(cluster->cluster_id());
        FailoverCaller brokers(transport, executor, *endpoints, {.attempt_timeout = timeout});
        brokers.Call<Request, Response>(method, std::move(request), repeatable, deadline,
                                        std::move(done));
      };
  caller_.FindBrokers(Deadline(), std::move(call));
}

void LinkAdmin::Check(v1::CheckLinkRequest request, Done<v1::CheckLinkResponse> done) {
  CallBroker(link_methods::kCheckLink, std::move(request), Repeatable::kYes, std::move(done));
}

void LinkAdmin::Create(v1::CreateLinkRequest request, Done<v1::CreateLinkResponse> done) {
  const Repeatable repeatable = request.validate_only() ? Repeatable::kYes : Repeatable::kNo;
  CallBroker(link_methods::kCreateLink, std::move(request), repeatable, std::move(done));
}

void LinkAdmin::Reconnect(v1::ReconnectLinkRequest request, Done<v1::ReconnectLinkResponse> done) {
  CallBroker(link_methods::kReconnectLink, std::move(request), Repeatable::kYes, std::move(done));
}

void LinkAdmin::Get(v1::GetLinksRequest request, Done<v1::GetLinksResponse> done) {
  caller_.Call(link_methods::kGetLinks, std::move(request), Repeatable::kYes, Deadline(),
               std::move(done));
}

void LinkAdmin::Alter(v1::AlterLinkRequest request, Done<v1::AlterLinkResponse> done) {
  caller_.Call(link_methods::kAlterLink, std::move(request), Repeatable::kYes, Deadline(),
               std::move(done));
}

void LinkAdmin::Repair(v1::RepairLinkRequest request, Done<v1::RepairLinkResponse> done) {
  caller_.Call(link_methods::kRepairLink, std::move(request), Repeatable::kYes, Deadline(),
               std::move(done));
}

void LinkAdmin::Delete(v1::DeleteLinkRequest request, Done<v1::DeleteLinkResponse> done) {
  caller_.Call(link_methods::kDeleteLink, std::move(request), Repeatable::kNo, Deadline(),
               std::move(done));
}

void LinkAdmin::Verify(v1::VerifyLinkRequest request, Done<v1::VerifyLinkResponse> done) {
  CallBroker(link_methods::kVerifyLink, std::move(request), Repeatable::kYes, std::move(done));
}

void LinkAdmin::MoveGroups(v1::MoveLinkGroupsRequest request,
                           Done<v1::MoveLinkGroupsResponse> done) {
  CallBroker(link_methods::kMoveLinkGroups, std::move(request), Repeatable::kYes, std::move(done));
}

void LinkAdmin::Promote(v1::PromoteLinkRequest request, Done<v1::PromoteLinkResponse> done) {
  CallBroker(link_methods::kPromoteLink, std::move(request), Repeatable::kYes, std::move(done));
}

}  // namespace conclave::client
