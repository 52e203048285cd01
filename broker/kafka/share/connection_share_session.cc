#include "broker/kafka/share/connection_share_session.h"

#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::kafka {
namespace {

bool HaveSamePermissions(const Login& one, const Login& other) {
  const auto groups = [](const Login& login) {
    return login.token_groups == nullptr ? std::vector<std::string>() : *login.token_groups;
  };
  return one.principal == other.principal && one.is_admin == other.is_admin &&
         one.subject == other.subject &&
         (one.token_groups == other.token_groups || groups(one) == groups(other));
}

void NameSessionPartition(const PartitionId& id, v1::ShareSessionPartition& partition) {
  partition.set_topic_id(id.topic.ToBytes());
  partition.set_partition(id.index.value());
}

}  // namespace

ErrorCode ConnectionShareSession::BeginRequest(const std::string& group,
                                               const std::string& member_id, int32_t epoch,
                                               const RequestContext& caller) {
  if (stream_ && !HaveSamePermissions(login_, caller.login)) Close();
  const bool is_known = stream_ && options_.group() == group && options_.member_id() == member_id;
  if (epoch == kOpeningEpoch) {
    wanted_.clear();
    if (!is_known) Open(group, member_id, caller);
  } else if (!is_known) {
    return ErrorCode::kShareSessionNotFound;
  } else if (epoch != next_epoch_ && epoch != kClosingEpoch) {
    return ErrorCode::kInvalidShareSessionEpoch;
  }
  next_epoch_ = epoch == INT32_MAX ? 1 : epoch + 1;
  return ErrorCode::kNone;
}

void ConnectionShareSession::Open(const std::string& group, const std::string& member_id,
                                  RequestContext caller) {
  Close();
  options_.set_group(group);
  options_.set_member_id(member_id);
  options_.set_kafka_rules(true);
  login_ = caller.login;
  // The connection checks the present token before each request. The locks must outlast the first
  // one.
  caller.login.token_expiry = WallTime::FromUnixMillis(INT64_MAX);
  MessageHandler<share_methods::SessionResponse>& handler = *this;
  stream_.emplace(environment_.methods, share_methods::kShareSessionWithPayloads, std::move(caller),
                  environment_.executor, handler);
}

void ConnectionShareSession::Close() {
  stream_.reset();
  has_sent_options_ = false;
  wanted_.clear();
  added_.clear();
  collected_ = {};
}

void ConnectionShareSession::AddPartitionChanges(v1::ShareSessionRequest& request) {
  if (added_ == wanted_) return;
  std::erase_if(added_, [&](const PartitionId& id) {
    if (!wanted_.contains(id)) NameSessionPartition(id, *request.add_removed());
    return !wanted_.contains(id);
  });
  // Only the response to a fetch can report why a partition cannot be added.
  if (!request.has_poll()) return;
  for (const PartitionId& id : wanted_) {
    if (added_.insert(id).second) NameSessionPartition(id, *request.add_added());
  }
}

Future<ConnectionShareSession::Result> ConnectionShareSession::Call(
    v1::ShareSessionRequest request) {
  if (!std::exchange(has_sent_options_, true)) *request.mutable_open() = options_;
  AddPartitionChanges(request);
  // An empty request needs an answer, too, because the user may lack the permission.
  request.set_ends_credit(!request.has_poll() && request.acknowledgements().empty());
  expected_results_ = request.acknowledgements_size();
  expects_end_of_credit_ = request.has_poll() || request.ends_credit();
  Future<Result> result = waiting_.emplace().future();
  stream_->Send(std::move(request));
  return result;
}

void ConnectionShareSession::OnMessage(share_methods::SessionResponse response) {
  for (const v1::ShareDelivery& delivery : response.message.deliveries()) {
    if (delivery.has_error())
      added_.erase({TopicIdOf(delivery.topic_id()), PartitionIndex(delivery.partition())});
  }
  if (!waiting_) return;
  collected_.message.MergeFrom(response.message);
  for (Buffer& batches : response.payloads) collected_.payloads.push_back(std::move(batches));
  if (collected_.message.results_size() < expected_results_ ||
      (expects_end_of_credit_ && !collected_.message.credit_has_ended()))
    return;
  std::exchange(waiting_, std::nullopt)->Set(std::exchange(collected_, {}));
}

void ConnectionShareSession::OnClosed(absl::Status status) {
  Close();
  if (status.ok()) status = absl::CancelledError("the broker has ended the share session");
  if (waiting_) std::exchange(waiting_, std::nullopt)->Set(std::move(status));
}

}  // namespace conclave::kafka
