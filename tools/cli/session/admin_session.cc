#include "tools/cli/session/admin_session.h"

#include <map>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/entropy.h"

namespace conclave::tools {

AdminSession::AdminSession(ClusterAccess access, Duration timeout)
    : access_(std::move(access)),
      executor_(clock_, {.name = "admin"}),
      transport_(std::make_unique<GrpcTransport>(access_.security)) {
  client_ = std::make_unique<client::AdminClient>(
      client::AdminClient::Options{.bootstrap = access_.bootstrap, .timeout = timeout}, *transport_,
      executor_, Random(EntropySeed()));
  groups_ = std::make_unique<client::GroupAdmin>(
      client::GroupAdmin::Options{.bootstrap = access_.bootstrap, .timeout = timeout}, *transport_,
      executor_, Random(EntropySeed()));
  links_ = std::make_unique<client::LinkAdmin>(
      client::LinkAdmin::Options{.bootstrap = access_.bootstrap, .timeout = timeout}, *transport_,
      executor_, Random(EntropySeed()));
  transactions_ = std::make_unique<client::TransactionAdmin>(
      client::TransactionAdmin::Options{.bootstrap = access_.bootstrap, .timeout = timeout},
      *transport_, executor_, Random(EntropySeed()));
}

absl::StatusOr<std::map<std::string, std::string>> AdminSession::SettingsOfGroup(
    const std::string& group) {
  v1::DescribeGroupConfigsRequest request;
  request.set_group(group);
  ASSIGN_OR_RETURN(const auto response, Call(&client::AdminClient::DescribeGroupConfigs, request));
  std::map<std::string, std::string> settings;
  for (const v1::ConfigEntry& entry : response.configs()) {
    if (entry.origin() == v1::CONFIG_ORIGIN_GROUP) settings[entry.key()] = entry.value();
  }
  return settings;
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

absl::StatusOr<v1::DescribeShareOffsetsResponse> AdminSession::DescribeShareOffsets(
    const std::string& group) {
  v1::DescribeShareOffsetsRequest request;
  request.set_group(group);
  return Call(&client::GroupAdmin::DescribeShareOffsets, std::move(request));
}

AdminSession::~AdminSession() {
  // Ends the clients' retries before the transport is destroyed.
  std::promise<void> gone;
  executor_.Post([&] {
    port_check_.Cancel();
    transactions_.reset();
    links_.reset();
    groups_.reset();
    client_.reset();
    gone.set_value();
  });
  gone.get_future().wait();
  // The executor must outlive the transport, whose destruction waits for gRPC.
  transport_.reset();
  executor_.Stop();
}

absl::Status FirstErrorOf(
    const google::protobuf::RepeatedPtrField<v1::OffsetCommitResult>& results) {
  absl::Status status;
  for (const v1::OffsetCommitResult& result : results)
    status.Update(StatusFromError(result.error()));
  return status;
}

}  // namespace conclave::tools
