#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MANAGER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MANAGER_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_partition_driver.h"
#include "broker/server/share/share_progress_sender.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/session_account.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// Owns the share partitions of one shard, and limits their memory.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped.
class SharePartitionManager {
 public:
  // The shard's limit for records that were delivered, but not yet accepted or archived. See
  // LimitUnfinished() for what happens above it.
  static constexpr int64_t kMaxUnfinished = 1'000'000;

  // `context` must outlive this object.
  explicit SharePartitionManager(ShareContext& context) : context_(context), sender_(context) {}

  const ShareContext& context() const { return context_; }
  // Returns the driver of the share partition that a member joins, and starts the driver if
  // necessary. The memory of a new driver is charged to `account` until the driver ends. Errors:
  // those of FindLeader(), and OVERLOADED.
  absl::StatusOr<SharePartitionDriver*> Open(const v1::ShareSessionOptions& options,
                                             const PartitionId& id, SessionAccount& account);
  void OnMetadata();
  v1::InspectSharePartitionsResponse Inspect(
      const v1::InspectSharePartitionsRequest& request) const;

 private:
  void EverySecond();

  ShareContext& context_;
  ShareProgressSender sender_;
  std::map<std::pair<std::string, PartitionId>, SharePartitionDriver> drivers_;
  // For each driver, the user whose worker has opened it.
  std::map<std::pair<std::string, PartitionId>, std::string> users_;
  bool has_timer_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MANAGER_H_
