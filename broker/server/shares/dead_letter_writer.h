#ifndef CONCLAVE_BROKER_SERVER_SHARES_DEAD_LETTER_WRITER_H_
#define CONCLAVE_BROKER_SERVER_SHARES_DEAD_LETTER_WRITER_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/shares/dead_letter_batch.h"
#include "broker/server/shares/record_run.h"
#include "broker/server/shares/run_read.h"
#include "broker/server/shares/share_context.h"
#include "broker/share/share_partition.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// Writes the dead letters of one share partition, with one request at a time. After an error it
// tries again, so a record may get two dead letters.
//
// Not thread-safe; use it on the shard's executor.
class DeadLetterWriter {
 public:
  // `on_change` means that Advance() should be called again. The references must outlive this
  // object.
  DeadLetterWriter(const ShareContext& context, const std::string& group,
                   const ShareGroupConfig& config, share::SharePartition& state,
                   std::function<void()> on_change)
      : context_(context),
        group_(group),
        config_(config),
        state_(state),
        on_change_(std::move(on_change)) {}

  // The writer uses a topic only after a member has shown that it may write there. Otherwise a user
  // who may change the group's settings could get the waiting records without the permission to
  // read them.
  bool NeedsApproval() const { return approved_topic_ != config_.dead_letter_topic; }
  void Approve() { approved_topic_ = config_.dead_letter_topic; }
  // Call this after each change of the state, and every second.
  void Advance(const Replica& source);
  // Returns the error of the last attempt; empty if it has succeeded.
  const std::string& problem() const { return problem_; }

 private:
  absl::Status WriteNext(const Replica& source);
  absl::StatusOr<const Topic*> FindTarget(const Replica& source) const;
  // Adds the pending dead letters that need no other read than `run`, which may be nullptr.
  void Fill(DeadLetterBatch& batch, const Replica& source, const RecordRun* run) const;
  void OnWritten(const std::vector<Offset>& offsets,
                 const absl::StatusOr<v1::ProduceResponse>& response);
  void Fail(const absl::Status& why);

  const ShareContext& context_;
  const std::string& group_;
  const ShareGroupConfig& config_;
  share::SharePartition& state_;
  const std::function<void()> on_change_;
  std::unique_ptr<RunRead> read_;
  std::string approved_topic_;
  bool is_writing_ = false;
  // After each failure, the writer pauses and chooses the next partition of the topic.
  size_t failures_ = 0;
  MonotonicTime next_attempt_;
  std::string problem_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_DEAD_LETTER_WRITER_H_
