#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_SESSION_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_SESSION_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/server/share/group_settings_view.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_credit.h"
#include "broker/server/share/share_delivery_target.h"
#include "broker/server/share/share_partition_driver.h"
#include "broker/server/share/share_partition_manager.h"
#include "broker/share/types.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/gate.h"
#include "common/network/rpc/server_stream.h"
#include "common/network/rpc/session_account.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// Serves the stream of one member for the partitions of one shard (share_session.proto). With
// several shards, a router splits the member's session into one such object for each shard. The
// router then changes the shared credit itself, and the credit fields of a request only notify the
// shard.
//
// Not thread-safe; use it on the shard's executor.
class ShareSession : private MessageHandler<v1::ShareSessionRequest>, private ShareDeliveryTarget {
 public:
  using Stream = TypedServerStream<v1::ShareSessionRequest, share_methods::SessionResponse>;

  // `on_closed` must destroy this object. The references must outlive it.
  ShareSession(SharePartitionManager& drivers, Gate& gate, std::unique_ptr<Stream> stream,
               std::function<void()> on_closed);
  ~ShareSession() override { CancelPollTimer(); }
  void Start() { stream_->Start(this); }

 private:
  struct Attachment {
    SharePartitionDriver* driver;
    share::SessionId session;
    // The number of the last poll that got records from this partition. A poll gets at most one
    // delivery from each partition.
    uint64_t served_poll = 0;
    // True while the partition reads records for the member. If other partitions meanwhile deliver
    // all that the member asked for, `has_lost_turn` gives this partition priority during its next
    // read.
    bool awaits_read = false;
    bool has_lost_turn = false;
    // The deliveries that wait until the replicas confirm that this broker still leads. Each has
    // the sequence number of the confirmation that it needs.
    std::vector<std::pair<uint64_t, Locked>> unconfirmed = {};
  };

  // Whether the member currently asks for records. In kEnding, the session locks no more records,
  // but may still have to send records that it has locked.
  enum class CreditState { kNone, kGranted, kEnding };

  void OnMessage(v1::ShareSessionRequest request) override;
  void OnHalfClose() override;
  void OnDrained() override { ScheduleFlush(); }
  void OnAclsChanged() override;
  void OnClosed(absl::Status) override;

  absl::Status CheckAccess(const PartitionId& id) override;
  std::optional<Demand> DemandFor(const PartitionId& id, int64_t waiting_records) override;
  void OnReadPending(const PartitionId& id) override;
  void OnLocked(const PartitionId& id, uint64_t round, Locked locked) override;
  void OnConfirmed(const PartitionId& id, uint64_t round) override;
  void OnDetached(const PartitionId& id, const absl::Status& why) override;

  absl::Status Admit(const v1::ShareSessionRequest& request);
  absl::Status Add(const v1::ShareSessionPartition& partition);
  absl::Status Acknowledge(const v1::ShareAcknowledgements& request);
  void Grant(const v1::ShareSessionRequest& request);
  void EndCredit();
  void StartPollTimer();
  void CancelPollTimer();
  void WakePartitions();
  void WakeAfter(Duration delay);
  void AddResult(int64_t id, const absl::Status& status);
  void AddError(const std::string& topic_id, int32_t partition, const absl::Status& why);
  void ScheduleFlush();
  void Flush();
  // Detaches the member from all partitions. After an error, a native client keeps its record locks
  // for a short time, so that it can reconnect.
  void Disconnect(const absl::Status& why);
  void End(const absl::Status& why);

  SharePartitionManager& drivers_;
  const ShareContext& context_;
  const std::unique_ptr<Stream> stream_;
  std::function<void()> on_closed_;
  const bool is_part_;
  const std::shared_ptr<ShareCredit> credit_;
  // Applies the user's quota for fetches.
  const std::shared_ptr<CallGuard> quota_;
  SessionAccount memory_;
  std::optional<v1::ShareSessionOptions> options_;
  GroupSettingsView settings_;
  std::map<PartitionId, Attachment> partitions_;
  // The partition that delivered records last. The round-robin continues with the next partition.
  PartitionId last_served_;
  CreditState credit_state_ = CreditState::kNone;
  std::optional<v1::SharePoll> poll_;
  uint64_t polls_ = 0;
  bool is_poll_served_ = false;
  std::optional<TimerId> poll_timer_;
  // The next message to the member, which is still being filled.
  share_methods::SessionResponse response_;
  size_t unconfirmed_bytes_ = 0;
  size_t response_bytes_ = 0;
  int64_t missing_results_ = 0;
  bool must_wake_ = false;
  bool has_wake_timer_ = false;
  bool is_flush_scheduled_ = false;
  bool is_closing_ = false;
  bool has_ended_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_SESSION_H_
