#ifndef CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOST_H_
#define CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOST_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/replica_watchers.h"
#include "broker/server/shares/dead_letter_writer.h"
#include "broker/server/shares/partition_members.h"
#include "broker/server/shares/progress_sender.h"
#include "broker/server/shares/record_dispatcher.h"
#include "broker/server/shares/share_context.h"
#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "broker/share/share_config.h"
#include "broker/share/share_partition.h"
#include "broker/share/types.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// Runs the share::SharePartition of one group and one partition that this shard leads. It lasts for
// one claim of the progress. Its methods only record an event; a later task does the work, so that
// the requests that arrive together share one update and one check of the leadership.
//
// Not thread-safe; use it on the shard's executor.
class ShareHost : private ReplicaWatcher {
 public:
  using Done = std::function<void(const absl::Status&)>;

  // `on_closed` must destroy this object. It runs in a task of its own, after all members are
  // detached. `context` and `sender` must outlive this object.
  ShareHost(ShareContext& context, ProgressSender& sender, std::string group, const Replica& leader,
            bool starts_at_earliest, std::function<void()> on_closed);
  ~ShareHost() override;

  // Returns the members for a change.
  PartitionMembers& EditMembers() {
    Schedule();
    return members_;
  }
  // Reports that the member can take records.
  void Wake(share::SessionId session);
  // Calls `done` once, within seconds. With `ignores_finished`, offsets below the start offset are
  // no error, as in Kafka.
  void Acknowledge(share::SessionId session, std::vector<share::Acknowledgement> acknowledgements,
                   bool ignores_finished, Done done);

  // Applies the group's settings in the metadata.
  void OnMetadata();
  // `max_unfinished` lowers the group's setting while the shard is short of memory.
  void EverySecond(int64_t max_unfinished);

  int64_t unfinished() const { return state_ ? state_->unfinished() : 0; }
  // Adds the numbers of records, if this host has the claim.
  void Inspect(share::ClaimId claim, v1::SharePartitionDescription& description) const;

 private:
  void OnReplicaChanged(const PartitionId&) override { Schedule(); }
  void Schedule();
  void Fail(const absl::Status& why);
  void RunOrClose();
  absl::Status Run();
  void Load(const Replica& leader, const share::Progress& progress);
  share::ShareConfig RulesConfig() const;
  void SendUpdate(share::Now now);
  void ReportResults();
  void ArmTimer();

  ShareContext& context_;
  ProgressSender& sender_;
  const std::string group_;
  const PartitionId id_;
  const LeaderEpoch epoch_;
  const uint64_t incarnation_;
  const uint64_t watch_;
  std::function<void()> on_closed_;
  ConfigMap settings_;
  ShareGroupConfig config_;
  int64_t max_unfinished_ = INT64_MAX;
  Future<absl::StatusOr<share::Progress>> claim_;
  // The state, the dispatcher and the writer exist after the claim.
  std::optional<share::SharePartition> state_;
  PartitionMembers members_{id_, state_};
  std::optional<RecordDispatcher> dispatcher_;
  std::optional<DeadLetterWriter> dead_letters_;
  share::RequestId last_request_;
  std::map<share::RequestId, Done> requests_;
  Offset stored_start_;
  bool is_storing_ = false;
  int seconds_without_members_ = 0;
  // The reason why the next task closes this host.
  absl::Status failure_;
  bool is_scheduled_ = false;
  TimerId timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  Lifetime lifetime_;
};

// Returns INVALID_RECORD_STATE.
absl::Status RecordNotHeld();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_SHARE_HOST_H_
