#ifndef CONCLAVE_TOOLS_CLI_SESSION_ADMIN_SESSION_H_
#define CONCLAVE_TOOLS_CLI_SESSION_ADMIN_SESSION_H_

#include <future>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "client/admin/admin_client.h"
#include "client/admin/link_admin.h"
#include "client/group/group_admin.h"
#include "client/transaction/transaction_admin.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/session/cluster_access.h"
#include "tools/cli/session/kafka_port_check.h"

namespace conclave::tools {

// Admin clients and the objects that they need. Every method waits for the answer.
class AdminSession {
 public:
  AdminSession(ClusterAccess access, Duration timeout);
  ~AdminSession();

  const ClusterAccess& access() const { return access_; }

  // Calls a method of AdminClient, GroupAdmin, LinkAdmin or TransactionAdmin.
  template <class Client, class Request, class Response>
  absl::StatusOr<Response> Call(void (Client::*method)(Request,
                                                       client::AdminClient::Done<Response>),
                                Request request) {
    Client& client = std::get<Client&>(std::tie(*client_, *groups_, *links_, *transactions_));
    std::promise<absl::StatusOr<Response>> answer;
    (client.*method)(std::move(request), [&answer](absl::StatusOr<Response> response) {
      answer.set_value(std::move(response));
    });
    return answer.get_future().get();
  }

  absl::StatusOr<v1::GroupDescription> DescribeGroup(const std::string& group);
  absl::StatusOr<client::GroupAdmin::AvailableGroups> ListGroups(
      const v1::ListGroupsRequest& request);
  absl::StatusOr<v1::DescribeShareOffsetsResponse> DescribeShareOffsets(const std::string& group);
  // Returns the settings that are set for the group, without the defaults.
  absl::StatusOr<std::map<std::string, std::string>> SettingsOfGroup(const std::string& group);
  absl::StatusOr<v1::DeleteGroupResponse> DeleteGroup(const std::string& group);
  absl::StatusOr<v1::DeleteOffsetsResponse> DeleteOffsets(v1::DeleteOffsetsRequest request);
  absl::StatusOr<v1::CommitOffsetsResponse> SetOffsets(const std::string& group,
                                                       std::vector<v1::OffsetCommit> offsets);

 private:
  const ClusterAccess access_;
  SystemClock clock_;
  ThreadExecutor executor_;
  std::unique_ptr<GrpcTransport> transport_;
  KafkaPortCheck port_check_{access_.bootstrap, *transport_, executor_};
  std::unique_ptr<client::AdminClient> client_;
  std::unique_ptr<client::GroupAdmin> groups_;
  std::unique_ptr<client::LinkAdmin> links_;
  std::unique_ptr<client::TransactionAdmin> transactions_;
};

// Returns the first error among the items of a response; OK if there is none.
absl::Status FirstErrorOf(
    const google::protobuf::RepeatedPtrField<v1::OffsetCommitResult>& results);

// Calls `use` with a session and returns its exit code. If FindCluster() fails, reports that
// error instead.
template <class Use>
int WithSession(const Globals& globals, Use use) {
  auto access = FindCluster(globals);
  if (!access.ok()) return ReportNoCluster(access.status());
  AdminSession session(*std::move(access), Duration::Seconds(globals.timeout_seconds));
  return use(session);
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_ADMIN_SESSION_H_
