#include "broker/server/broker_admin_service.h"

#include <optional>

#include "broker/server/broker_description.h"
#include "broker/server/shards/data_directory_manager.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/security/clients/client_activity.h"
#include "common/security/clients/client_listing.h"

namespace conclave::broker {
namespace {

// Returns NOT_READY until the broker has read the folder stray/ of each online directory. Otherwise
// it would wrongly report that it has no stray logs.
absl::Status CheckStrayLogsLoaded(ShardSet& shards) {
  for (DataDirectoryManager& directory : shards.directories()) {
    if (directory.stray_logs() != nullptr && !directory.stray_logs()->is_loaded())
      return MakeError(v1::NOT_READY, "the broker has not read its stray logs yet; try again");
  }
  return absl::OkStatus();
}

// Implements security::VisibleTopicName.
std::string NameIfVisible(const MetadataImage& image, Permissions& permissions,
                          const security::ClientActivity::Topic& used) {
  const auto id = used.is_id ? TopicId::FromBytes(used.key) : std::nullopt;
  const Topic* topic = id ? image.FindTopicById(*id) : image.FindTopic(used.key);
  const bool is_visible =
      topic != nullptr &&
      permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, topic->name);
  return is_visible ? topic->name : "";
}

}  // namespace

absl::Status BrokerAdminService::CheckCluster(const std::string& bytes) const {
  if (bytes.empty() || bytes == cluster_id_.ToBytes()) return absl::OkStatus();
  return MakeError(v1::INCONSISTENT_CLUSTER_ID, "broker ", config_.broker_id.value(),
                   " belongs to cluster ", cluster_id_.ToString(),
                   ", but the request is for another cluster");
}

void BrokerAdminService::AddMethods(MethodTable& table, security::NodeGate& gate) {
  produce_statistics_ = {table.StatisticsOf(produce_methods::kProduceWithPayloads.name),
                         table.StatisticsOf(produce_methods::kProduceStreamWithPayloads.name)};
  table.Unary(admin_methods::kDescribeBroker, executor_,
              [this](const v1::DescribeBrokerRequest& request, const RequestContext& caller,
                     Responder<v1::DescribeBrokerResponse> respond) {
                DescribeSelf(request, *caller.guard, std::move(respond));
              });
  AddChecked(table, admin_methods::kListClients,
             [this, &gate](const auto& request, const auto& caller, auto respond) {
               respond(security::ListClients(
                   gate.clients(), request, executor_.clock().Now(),
                   [&](const auto& topic) { return NameIfVisible(image_, *caller.guard, topic); }));
             });
  AddChecked(table, admin_methods::kDeleteStrayLog,
             [this](const auto& request, const auto&, auto respond) {
               shards_.DeleteStrayLog(request, [respond](const absl::Status& deleted) mutable {
                 deleted.ok() ? respond(v1::DeleteStrayLogResponse()) : respond(deleted);
               });
             });
}

void BrokerAdminService::DescribeSelf(const v1::DescribeBrokerRequest& request,
                                      Permissions& permissions,
                                      Responder<v1::DescribeBrokerResponse> respond) {
  absl::Status allowed;
  if (request.with_stray_logs())
    allowed = permissions.Check(v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_CLUSTER, "");
  if (allowed.ok()) {
    allowed = permissions.Check(
        request.with_settings() ? v1::ACL_OPERATION_DESCRIBE_CONFIGS : v1::ACL_OPERATION_DESCRIBE,
        v1::RESOURCE_TYPE_CLUSTER, "");
  }
  if (allowed.ok()) allowed = CheckCluster(request.cluster_id());
  if (allowed.ok() && request.with_stray_logs()) allowed = CheckStrayLogsLoaded(shards_);
  if (!allowed.ok()) return respond(allowed);
  const bool sees_state =
      permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_CLUSTER, "");
  auto finish = [this, respond, sees_state, request](v1::DescribeBrokerResponse response) mutable {
    response.set_broker_id(config_.broker_id.value());
    if (sees_state) describe_node_(response);
    if (sees_state && request.with_traffic()) AddProduceDurations(produce_statistics_, response);
    AddConfiguration(config_, request.with_settings(), response);
    if (request.with_settings()) AddDynamicSettings(image_, config_.broker_id, response);
    respond(std::move(response));
  };
  if (sees_state) return DescribeBroker(shards_, request, finish);
  // A client that may only read the settings gets only the paths of the directories.
  v1::DescribeBrokerResponse paths;
  for (const DataDirectoryManager& directory : shards_.directories())
    paths.add_directories()->set_path(directory.Describe().path());
  finish(std::move(paths));
}

}  // namespace conclave::broker
