#ifndef CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_WRITER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_WRITER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/share/bucket_read_order.h"
#include "broker/server/share/dead_letter_batch.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_read_result.h"
#include "broker/server/share/share_record_reader.h"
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
// tries again, so a record may get two dead letters. A letter whose original is only in the bucket
// holds up no other letter.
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

  // Returns true until a group member with write permission on the dead-letter topic has approved
  // that topic. Without approval, a user who may change the group's settings could redirect records
  // to a topic of their own, and so bypass the read permission.
  bool NeedsApproval() const { return approved_topic_ != config_.dead_letter_topic; }
  void Approve() { approved_topic_ = config_.dead_letter_topic; }
  // Starts to write the next pending dead letters. Call it after each change of the share
  // partition, and every second.
  void Advance(const Replica& source);
  // Returns why some dead letters cannot be written; empty if all can.
  const std::string& problem() const {
    if (!problem_.empty()) return problem_;
    return refused_.empty() ? read_problem_ : refused_.begin()->second;
  }

 private:
  // The offset of the first letter to write, and the originals from there on, if it needs one.
  struct Next {
    Offset from;
    std::optional<ShareReadResult> run;
  };

  absl::Status WriteNext(const Replica& source);
  // These two methods return nullopt if no letter is ready.
  absl::StatusOr<std::optional<Next>> ReadNext(const Replica& source);
  std::optional<Next> ReadNextFromBucket(const Replica& source);
  std::unique_ptr<ShareRecordReader> StartRead(const Replica& source, Offset from) const;
  absl::StatusOr<const Topic*> FindTarget(const Replica& source) const;
  // Adds pending dead letters to `batch`. Skips those whose original record is needed but is not in
  // `next`.
  void Fill(DeadLetterBatch& batch, const Replica& source, const Next& next);
  // Returns the first pending dead letter at or after `lowest` that the topic has not refused.
  std::optional<Offset> NextOffset(Offset lowest) const;
  void OnWritten(const std::vector<Offset>& offsets,
                 const absl::StatusOr<v1::ProduceResponse>& response);
  void Fail(const absl::Status& why);

  const ShareContext& context_;
  const std::string& group_;
  const ShareGroupConfig& config_;
  share::SharePartition& state_;
  const std::function<void()> on_change_;
  std::unique_ptr<ShareRecordReader> read_;
  std::unique_ptr<ShareRecordReader> bucket_read_;
  Offset bucket_read_from_;
  BucketReadOrder bucket_order_;
  // The offset and the description of the last failed read from the bucket, while that letter
  // waits.
  Offset unreadable_;
  std::string read_problem_;
  std::string approved_topic_;
  bool is_writing_ = false;
  // True if FindTarget() has failed in the last attempt.
  bool lacks_target_ = false;
  // The number of failed attempts. After each failure, the writer pauses and chooses the next
  // partition of the dead-letter topic.
  size_t failures_ = 0;
  MonotonicTime next_attempt_;
  std::string problem_;
  // The dead letters that the topic cannot take, with the reasons. The others do not wait for them.
  // The writer tries them again after a change of the topic or of its size limit.
  std::map<Offset, std::string> refused_;
  std::tuple<TopicId, int64_t, Compression, bool> refused_by_;
  Offset log_start_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_WRITER_H_
