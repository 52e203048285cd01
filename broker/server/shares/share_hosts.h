#ifndef CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOSTS_H_
#define CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOSTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/server/shares/progress_sender.h"
#include "broker/server/shares/share_context.h"
#include "broker/server/shares/share_host.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/session_account.h"
#include "conclave/v1/share.pb.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// Owns the share partitions of one shard, and limits their memory.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped.
class ShareHosts {
 public:
  // Above this number of unfinished records, each share partition gets an equal part of it.
  static constexpr int64_t kMaxUnfinished = 1'000'000;

  // `context` must outlive this object.
  explicit ShareHosts(ShareContext& context) : context_(context), sender_(context) {}

  const ShareContext& context() const { return context_; }
  // Returns the host for a new member, and starts it if necessary. The memory of a new host is
  // charged to `account` until the host ends. Errors: those of FindLeader(), and OVERLOADED.
  absl::StatusOr<ShareHost*> Open(const v1::ShareSessionOptions& options, const PartitionId& id,
                                  SessionAccount& account);
  void OnMetadata();
  v1::InspectSharePartitionsResponse Inspect(
      const v1::InspectSharePartitionsRequest& request) const;

 private:
  void EverySecond();

  ShareContext& context_;
  ProgressSender sender_;
  std::map<std::pair<std::string, PartitionId>, ShareHost> hosts_;
  bool has_timer_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOSTS_H_
