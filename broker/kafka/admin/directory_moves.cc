#include "broker/kafka/admin/directory_moves.h"

#include <algorithm>
#include <string>
#include <utility>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/errors.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

size_t CountMovedReplicas(const AlterReplicaLogDirsRequest& request) {
  size_t count = 0;
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) count += topic.partitions.size();
  }
  return count;
}

Future<absl::StatusOr<v1::DescribeBrokerResponse>> DescribeBrokerForMoves(KafkaExchange& exchange) {
  const absl::Status allowed = exchange.connection().access.permissions().Check(
      v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_CLUSTER, "");
  if (!allowed.ok()) co_return allowed;
  v1::DescribeBrokerRequest request;
  co_return co_await exchange.Call(admin_methods::kDescribeBroker, std::move(request));
}

ErrorCode CheckTargetDirectory(const absl::StatusOr<v1::DescribeBrokerResponse>& broker,
                               const std::string& path) {
  if (!broker.ok()) return ToKafka(ErrorCodeOf(broker.status()));
  for (const v1::DirectoryDescription& directory : broker->directories()) {
    if (directory.path() != path) continue;
    return directory.state() == v1::DIRECTORY_STATE_OFFLINE ? ErrorCode::kKafkaStorageError
                                                            : ErrorCode::kNone;
  }
  return ErrorCode::kLogDirNotFound;
}

Future<ErrorCode> MoveToDirectory(const std::string& topic, int32_t partition,
                                  const std::string& path, KafkaExchange& exchange) {
  const int32_t self = exchange.environment().self.value();
  v1::ReassignPartitionsRequest native;
  native.set_topic(NativeTopicName(topic));
  native.add_partitions(partition);
  native.set_uses_kafka_throttle(true);
  native.mutable_directory()->set_broker_id(self);
  native.mutable_directory()->set_path(path);
  const auto moved = co_await exchange.Call(admin_methods::kReassignPartitions, std::move(native));
  const v1::ErrorCode code = ErrorCodeOf(moved.status());
  // The directory exists, so this error means that the partition has another move.
  if (code == v1::INVALID_REQUEST) co_return ErrorCode::kReplicaNotAvailable;
  if (!moved.ok()) co_return ToKafka(code);
  const bool is_here = std::ranges::count(moved->partitions(0).brokers(), self) > 0;
  co_return is_here ? ErrorCode::kNone : ErrorCode::kReplicaNotAvailable;
}

}  // namespace

Future<AlterReplicaLogDirsResponse> HandleAlterReplicaLogDirs(AlterReplicaLogDirsRequest request,
                                                              KafkaExchange& exchange) {
  AlterReplicaLogDirsResponse response;
  exchange.CloseConnection(CheckItemCount(CountMovedReplicas(request)));
  if (!exchange.close_reason().ok()) co_return response;
  const auto broker = co_await DescribeBrokerForMoves(exchange);
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      response.results.emplace_back().topic_name = topic.name;
      for (const int32_t partition : topic.partitions) {
        ErrorCode result = CheckTargetDirectory(broker, directory.path);
        if (result == ErrorCode::kNone)
          result = co_await MoveToDirectory(topic.name, partition, directory.path, exchange);
        response.results.back().partitions.push_back({partition, exchange.Report(result)});
      }
    }
  }
  co_return response;
}

}  // namespace conclave::kafka
