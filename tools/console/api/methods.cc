#include "tools/console/api/methods.h"

#include "client/admin/link_admin.h"
#include "client/admin/security_requests.h"
#include "client/group/group_admin.h"
#include "client/transaction/transaction_admin.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/console/api/cluster_connection.h"
#include "tools/console/api/cluster_views.h"
#include "tools/console/api/group_views.h"
#include "tools/console/api/leader_requests.h"
#include "tools/console/api/message_json.h"
#include "tools/console/api/queue_methods.h"
#include "tools/console/api/record_methods.h"
#include "tools/console/api/reset_offsets.h"

namespace conclave::tools::console {

namespace {

using client::AdminClient;
using client::GroupAdmin;
using client::LinkAdmin;
using client::TransactionAdmin;

enum Effect { kRead, kChange };

template <class Request, class Function>
ApiMethod WithJson(Effect effect, Function function) {
  return {effect == kChange,
          [function](ClusterConnection& cluster, schemas::RecordDecoder*,
                     const std::string& json) -> absl::StatusOr<std::string> {
            Request request;
            RETURN_IF_ERROR(ParseJson(json, request));
            ASSIGN_OR_RETURN(const auto response, function(cluster, request));
            return ToJson(response);
          }};
}

template <class Request, class Response>
ApiMethod From(Effect effect,
               absl::StatusOr<Response> (*function)(ClusterConnection&, const Request&)) {
  return WithJson<Request>(effect, function);
}

template <class Request, class Response>
ApiMethod From(Effect effect, void (AdminClient::*method)(Request, AdminClient::Done<Response>)) {
  return WithJson<Request>(effect, [=](ClusterConnection& cluster, const Request& request) {
    const auto admin = effect == kChange ? cluster.changer() : cluster.reader();
    return cluster.Await<Response>(
        [&](auto done) { ((*admin).*method)(request, std::move(done)); });
  });
}

absl::StatusOr<std::string> ReadRecordsAsJson(ClusterConnection& cluster,
                                              schemas::RecordDecoder* decoder,
                                              const std::string& json) {
  v1::console::ReadRecordsRequest request;
  RETURN_IF_ERROR(ParseJson(json, request));
  ASSIGN_OR_RETURN(const auto response, ReadRecords(cluster, decoder, request));
  return ToJson(response);
}

GroupAdmin::Options OptionsFor(Effect effect) {
  if (effect == kChange) return {.bootstrap = {}, .timeout = kChangeTimeout};
  return {{}, kReadTimeout, kReadAttemptTimeout};
}

absl::StatusOr<v1::CommitOffsetsResponse> SetGroupOffsets(ClusterConnection& cluster,
                                                          const v1::CommitOffsetsRequest& request) {
  return cluster.AwaitNew<GroupAdmin, v1::CommitOffsetsResponse>(
      OptionsFor(kChange), [&](GroupAdmin& admin, auto done) {
        admin.SetOffsets(request.group(), {request.offsets().begin(), request.offsets().end()},
                         std::move(done));
      });
}

absl::StatusOr<v1::DeleteGroupResponse> DeleteGroup(ClusterConnection& cluster,
                                                    const v1::DeleteGroupRequest& request) {
  return cluster.AwaitNew<GroupAdmin, v1::DeleteGroupResponse>(
      OptionsFor(kChange),
      [&](GroupAdmin& admin, auto done) { admin.Delete(request.group(), std::move(done)); });
}

absl::StatusOr<v1::ListTransactionsResponse> ListTransactions(
    ClusterConnection& cluster, const v1::ListTransactionsRequest& request) {
  return cluster.AwaitNew<TransactionAdmin, v1::ListTransactionsResponse>(
      OptionsFor(kRead),
      [&](TransactionAdmin& admin, auto done) { admin.List(request, std::move(done)); });
}

absl::StatusOr<v1::TransactionDescription> DescribeTransaction(
    ClusterConnection& cluster, const v1::DescribeTransactionRequest& request) {
  return cluster.AwaitNew<TransactionAdmin, v1::TransactionDescription>(
      OptionsFor(kRead), [&](TransactionAdmin& admin, auto done) {
        admin.Describe(request.transactional_id(), std::move(done));
      });
}

absl::StatusOr<v1::AbortTransactionResponse> AbortTransaction(
    ClusterConnection& cluster, const v1::AbortTransactionRequest& request) {
  return cluster.AwaitNew<TransactionAdmin, v1::AbortTransactionResponse>(
      OptionsFor(kChange), [&](TransactionAdmin& admin, auto done) {
        admin.Abort(request.transactional_id(), std::move(done));
      });
}

absl::StatusOr<v1::GetLinksResponse> GetLinks(ClusterConnection& cluster,
                                              const v1::GetLinksRequest& request) {
  return cluster.AwaitNew<LinkAdmin, v1::GetLinksResponse>(
      LinkAdmin::Options{{}, kReadTimeout, kReadTimeout},
      [&](LinkAdmin& admin, auto done) { admin.Get(request, std::move(done)); });
}

absl::StatusOr<v1::AlterLinkResponse> AlterLink(ClusterConnection& cluster,
                                                const v1::AlterLinkRequest& request) {
  return cluster.AwaitNew<LinkAdmin, v1::AlterLinkResponse>(
      LinkAdmin::Options{{}, kReadTimeout, kReadTimeout},
      [&](LinkAdmin& admin, auto done) { admin.Alter(request, std::move(done)); });
}

// Creates the user if it does not exist. Only a hash of the password goes to the cluster.
absl::StatusOr<v1::AlterUsersResponse> SetPassword(ClusterConnection& cluster,
                                                   const v1::console::LoginRequest& login) {
  RETURN_IF_ERROR(client::CheckNewPassword(login.password()));
  v1::AlterUsersRequest request;
  *request.add_changes() = client::PasswordChange(login.user(), login.password());
  const auto changer = cluster.changer();
  return cluster.Await<v1::AlterUsersResponse>(
      [&](auto done) { changer->AlterUsers(std::move(request), std::move(done)); });
}

}  // namespace

const std::map<std::string, ApiMethod>& ApiMethods() {
  static const auto* const methods = new std::map<std::string, ApiMethod>{
      {"GetHealth", From(kRead, &AdminClient::GetHealth)},
      {"DescribeCluster", From(kRead, &AdminClient::DescribeCluster)},
      {"DescribeQuorum", From(kRead, &AdminClient::DescribeQuorum)},
      {"GetPlacement", From(kRead, &GetPlacement)},
      {"GetBrokerStates", From(kRead, &GetBrokerStates)},
      {"ListClients", From(kRead, &AdminClient::ListClients)},
      {"GetBalance", From(kRead, &AdminClient::GetBalance)},
      {"AlterBalance", From(kChange, &AdminClient::AlterBalance)},

      {"GetBucket", From(kRead, &AdminClient::GetBucket)},
      {"GetLinks", From(kRead, &GetLinks)},
      {"AlterLink", From(kChange, &AlterLink)},
      {"DescribeSettings", From(kRead, &AdminClient::DescribeSettings)},
      {"AlterBrokerConfigs", From(kChange, &AdminClient::AlterBrokerConfigs)},

      {"GetTopicUsage", From(kRead, &GetTopicUsage)},
      {"DescribeTopics", From(kRead, &AdminClient::DescribeTopics)},
      {"CreateTopics", From(kChange, &AdminClient::CreateTopics)},
      {"CreatePartitions", From(kChange, &AdminClient::CreatePartitions)},
      {"AlterConfigs", From(kChange, &AdminClient::AlterConfigs)},
      {"DeleteTopics", From(kChange, &AdminClient::DeleteTopics)},
      {"ListDeletedTopics", From(kRead, &AdminClient::ListDeletedTopics)},
      {"UndeleteTopic", From(kChange, &AdminClient::UndeleteTopic)},

      {"ListOffsets", From(kRead, &ListOffsets)},
      {"ReadRecords", {false, &ReadRecordsAsJson}},
      {"SendRecord", From(kChange, &SendRecord)},

      {"ListGroups", From(kRead, &ListGroupSummaries)},
      {"DescribeGroup", From(kRead, &GetGroupDetails)},
      {"ListResetOffsets",
       {false, [](auto& cluster, auto*, auto& json) { return ListResetOffsets(cluster, json); }}},
      {"SetOffsets", From(kChange, &SetGroupOffsets)},
      {"DeleteGroup", From(kChange, &DeleteGroup)},

      {"ListDeadLetters", From(kRead, &ListDeadLetters)},
      {"RedriveDeadLetters", From(kChange, &RedriveDeadLetters)},
      {"ListTransactions", From(kRead, &ListTransactions)},
      {"DescribeTransaction", From(kRead, &DescribeTransaction)},
      {"AbortTransaction", From(kChange, &AbortTransaction)},

      {"DescribeQuotas", From(kRead, &AdminClient::DescribeQuotas)},
      {"DescribeUsers", From(kRead, &AdminClient::DescribeUsers)},
      {"SetPassword", From(kChange, &SetPassword)},
      {"AlterUsers", From(kChange, &AdminClient::AlterUsers)},
      {"AlterRoles", From(kChange, &AdminClient::AlterRoles)},
      {"DescribeAcls", From(kRead, &AdminClient::DescribeAcls)},
      {"CreateAcls", From(kChange, &AdminClient::CreateAcls)},
      {"DeleteAcls", From(kChange, &AdminClient::DeleteAcls)},
  };
  return *methods;
}

}  // namespace conclave::tools::console
