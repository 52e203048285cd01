#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_DRIVER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_DRIVER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/share/dead_letter_writer.h"
#include "broker/server/share/record_dispatcher.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_partition_members.h"
#include "broker/server/share/share_progress_sender.h"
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

// Runs the share::SharePartition of one group and one partition that this shard leads. The driver
// ends when it loses its claim, the right to store the group's progress. Its methods only record an
// event; a later task does the work, so that the requests that arrive together share one update and
// one check of the leadership.
//
// Not thread-safe; use it on the shard's executor.
class SharePartitionDriver {
 public:
  using Done = std::function<void(const absl::Status&)>;

  // `on_closed` must destroy this object. It runs in a task of its own, after all members are
  // detached. `context` and `sender` must outlive this object.
  SharePartitionDriver(ShareContext& context, ShareProgressSender& sender, std::string group,
                       std::unique_ptr<Leadership> leadership, bool starts_at_earliest,
                       std::function<void()> on_closed);
  ~SharePartitionDriver();

  // Returns the members for modification, and schedules a task that processes the changes.
  SharePartitionMembers& EditMembers() {
    Schedule();
    return members_;
  }
  // Reports that the member can take records.
  void Wake(share::SessionId session);
  // Applies a member's acknowledgements, and calls `done` once, within seconds. With
  // `ignores_finished`, offsets below the start offset are no error, as in Kafka.
  void Acknowledge(share::SessionId session, std::vector<share::Acknowledgement> acknowledgements,
                   bool ignores_finished, Done done);

  // Applies the group's settings in the metadata.
  void OnMetadata();
  // Does the periodic work, such as closing an idle driver. `max_unfinished` lowers the group's
  // limit of in-flight records while the shard is short of memory.
  void EverySecond(int64_t max_unfinished);

  int64_t unfinished() const { return state_ ? state_->unfinished() : 0; }
  // Adds the record counts to `description`. Does nothing unless `claim` is the id under which this
  // driver stores the group's progress.
  void Inspect(share::ClaimId claim, int max_locks,
               v1::SharePartitionDescription& description) const;

 private:
  void Schedule();
  void Fail(const absl::Status& why);
  void RunOrClose();
  absl::Status Run();
  void Load(const Replica& leader, const share::Progress& progress);
  share::ShareConfig RulesConfig() const;
  void SendUpdate(share::Now now);
  void ReportResults();
  // Stores the last changes before the driver closes. Returns true while it waits for that.
  bool HandOver();
  void ArmTimer(MonotonicTime at);

  ShareContext& context_;
  ShareProgressSender& sender_;
  const std::string group_;
  const std::unique_ptr<Leadership> leadership_;
  const PartitionId id_ = leadership_->id();
  std::function<void()> on_closed_;
  ConfigMap settings_;
  ShareGroupConfig config_;
  int64_t max_unfinished_ = INT64_MAX;
  Future<absl::StatusOr<share::Progress>> claim_;
  // The state, the dispatcher and the writer are created when the coordinator has answered
  // `claim_`.
  std::optional<share::SharePartition> state_;
  SharePartitionMembers members_{id_, state_};
  std::optional<RecordDispatcher> dispatcher_;
  std::optional<DeadLetterWriter> dead_letters_;
  share::RequestId last_request_;
  std::map<share::RequestId, Done> requests_;
  // The acknowledgements of workers that have arrived before the progress.
  std::vector<std::function<void()>> early_requests_;
  Offset stored_start_;
  bool is_storing_ = false;
  int seconds_without_members_ = 0;
  // If this is an error, the driver closes itself with it in its next executor task.
  absl::Status failure_;
  MonotonicTime hand_over_until_ = MonotonicTime::Never();
  bool is_scheduled_ = false;
  TimerId timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  Lifetime lifetime_;
};

// Returns the error for an acknowledgement in a partition that the session has not loaded. A worker
// must try again, because it may get its lock back.
absl::Status LocksUnknown(bool is_worker);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_DRIVER_H_
