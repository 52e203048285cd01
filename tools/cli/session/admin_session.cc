#include "tools/cli/session/admin_session.h"

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "common/config/endpoint.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/fs/posix_file_system.h"
#include "common/identity/identity.h"
#include "common/random/entropy.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

constexpr char kLocalDir[] = ".conclave";

// Returns the addresses of the running nodes of the local cluster, after checking that they belong
// to it. Returns an empty text if there is no local cluster.
absl::StatusOr<std::string> FindLocalBootstrap() {
  PosixFileSystem fs;
  const auto cluster = LocalCluster::Load(fs, kLocalDir);
  if (absl::IsNotFound(cluster.status())) return "";
  if (!cluster.ok()) return cluster.status();
  const std::vector<const LocalNode*> running = cluster->Running();
  if (running.empty()) {
    return MakeError(v1::NETWORK_EXCEPTION,
                     absl::StrCat("the local cluster in ./", kLocalDir,
                                  " is stopped; start it with 'conclave cluster start', or choose "
                                  "another cluster with --bootstrap"));
  }
  // A node of another cluster may listen on the port of a node that is just starting.
  RETURN_IF_ERROR(CheckClusterId(*cluster, running));
  std::string text;
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    for (const LocalNode* node : running) {
      if (node->role == role && node->listener)
        absl::StrAppend(&text, text.empty() ? "" : ",", node->endpoint());
    }
    // Uses controllers only if no broker is running, because only brokers serve data.
    if (!text.empty()) break;
  }
  return text;
}

}  // namespace

int ReportNoBootstrap(const absl::Status& status) {
  const int code = Report(status);
  switch (ErrorCodeOf(status)) {
    case v1::INVALID_REQUEST:
    case v1::INVALID_CONFIG:
      return kWrongUsage;
    default:
      return code;
  }
}

absl::StatusOr<std::vector<std::string>> FindBootstrap(const Globals& globals) {
  std::string text = globals.bootstrap;
  if (text.empty()) {
    if (const char* variable = std::getenv("CONCLAVE_BOOTSTRAP")) text = variable;
  }
  if (text.empty()) {
    ASSIGN_OR_RETURN(auto local, FindLocalBootstrap());
    text = std::move(local);
  }
  if (text.empty()) {
    return MakeError(v1::INVALID_REQUEST,
                     "it is not known which cluster to use. Give the address of one of its nodes "
                     "with --bootstrap host:port or in CONCLAVE_BOOTSTRAP, or start a local "
                     "cluster with 'conclave cluster start'");
  }
  ASSIGN_OR_RETURN(const auto endpoints, ParseEndpointList(text));
  std::vector<std::string> texts;
  for (const Endpoint& endpoint : endpoints) texts.push_back(ToString(endpoint));
  return texts;
}

AdminSession::AdminSession(std::vector<std::string> bootstrap, Duration timeout)
    : executor_(clock_, {.name = "admin"}), transport_(std::make_unique<GrpcTransport>()) {
  client_ = std::make_unique<client::AdminClient>(
      client::AdminClient::Options{.bootstrap = bootstrap, .timeout = timeout}, *transport_,
      executor_, Random(EntropySeed()));
  groups_ = std::make_unique<client::GroupAdmin>(
      client::GroupAdmin::Options{.bootstrap = std::move(bootstrap), .timeout = timeout},
      *transport_, executor_, Random(EntropySeed()));
}

absl::StatusOr<v1::GroupDescription> AdminSession::DescribeGroup(const std::string& group) {
  std::promise<absl::StatusOr<v1::GroupDescription>> answer;
  groups_->Describe(group, [&answer](absl::StatusOr<v1::GroupDescription> response) {
    answer.set_value(std::move(response));
  });
  return answer.get_future().get();
}

absl::StatusOr<client::GroupAdmin::AvailableGroups> AdminSession::ListGroups(
    const v1::ListGroupsRequest& request) {
  std::promise<absl::StatusOr<client::GroupAdmin::AvailableGroups>> answer;
  groups_->ListAvailable(request,
                         [&answer](absl::StatusOr<client::GroupAdmin::AvailableGroups> response) {
                           answer.set_value(std::move(response));
                         });
  return answer.get_future().get();
}

absl::StatusOr<v1::DeleteGroupResponse> AdminSession::DeleteGroup(const std::string& group) {
  std::promise<absl::StatusOr<v1::DeleteGroupResponse>> answer;
  groups_->Delete(group, [&answer](absl::StatusOr<v1::DeleteGroupResponse> response) {
    answer.set_value(std::move(response));
  });
  return answer.get_future().get();
}

absl::StatusOr<v1::DeleteOffsetsResponse> AdminSession::DeleteOffsets(
    v1::DeleteOffsetsRequest request) {
  std::promise<absl::StatusOr<v1::DeleteOffsetsResponse>> answer;
  groups_->DeleteOffsets(std::move(request),
                         [&answer](absl::StatusOr<v1::DeleteOffsetsResponse> response) {
                           answer.set_value(std::move(response));
                         });
  return answer.get_future().get();
}

absl::StatusOr<v1::CommitOffsetsResponse> AdminSession::SetOffsets(
    const std::string& group, std::vector<v1::OffsetCommit> offsets) {
  std::promise<absl::StatusOr<v1::CommitOffsetsResponse>> answer;
  groups_->SetOffsets(group, std::move(offsets),
                      [&answer](absl::StatusOr<v1::CommitOffsetsResponse> response) {
                        answer.set_value(std::move(response));
                      });
  return answer.get_future().get();
}

AdminSession::~AdminSession() {
  // Ends the clients' retries before the transport is destroyed.
  std::promise<void> gone;
  executor_.Post([&] {
    groups_.reset();
    client_.reset();
    gone.set_value();
  });
  gone.get_future().wait();
  // The executor must outlive the transport, whose destruction waits for gRPC.
  transport_.reset();
  executor_.Stop();
}

}  // namespace conclave::tools
