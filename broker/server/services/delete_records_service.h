#ifndef CONCLAVE_BROKER_SERVER_SERVICES_DELETE_RECORDS_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_DELETE_RECORDS_SERVICE_H_

#include <functional>
#include <memory>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_manager.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::broker {

// Deletes the oldest records of partitions that this broker leads (KIP-107; DeleteRecords in
// admin.proto). It responds when every in-sync replica has deleted them, or after the timeout.
//
// Not thread-safe; use it on the shard's executor. All references must outlive it.
class DeleteRecordsService {
 public:
  // Returns true if an unfinished upload to the bucket could make deleted records of the partition
  // readable again.
  using MayGainRecords = std::function<bool(const PartitionId&)>;

  DeleteRecordsService(ReplicaManager& replicas, Executor& executor,
                       MayGainRecords may_gain_records)
      : replicas_(replicas), executor_(executor), may_gain_records_(std::move(may_gain_records)) {}

  void AddMethods(MethodTable& table);

 private:
  class Request;

  ReplicaManager& replicas_;
  Executor& executor_;
  const MayGainRecords may_gain_records_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_DELETE_RECORDS_SERVICE_H_
