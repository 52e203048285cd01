#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_LOG_REPLAYER_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_LOG_REPLAYER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/partition/reads/async_batch_reader.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// Applies the committed records of one replica of a coordinator's topic to an image, whatever the
// role of the replica is. A new coordinator starts from this image (decision 0035). The subclass
// CoordinatorImageReplayer owns the image.
//
// Not thread-safe; use it on the shard's executor.
class LogReplayer : private ReplicaWatcher {
 public:
  // `on_progress` is called after each step of the replay, also after a failed one. The other
  // references must outlive this object; `replica` need not.
  LogReplayer(const coordinator::Kind& kind, const Replica& replica,
              const LocalPartitionRegistry& partitions, ReadScheduler& reads, Executor& executor,
              std::function<void()> on_progress);
  ~LogReplayer() override;

  // Discards the image if it does not match the log any more, and schedules the replay of new
  // records. Call this after the constructor, and before reading the image outside `on_progress`.
  void Update();

  // Returns true if the replica has been removed or replaced. This object then does nothing more.
  bool IsObsolete() const { return FindReplica() == nullptr; }

  // Returns the next offset to replay. The replayed state is complete only at the end of the log,
  // because compaction removes records that later ones have replaced.
  Offset position() const { return position_; }
  // The error of the last step. The replayer repeats a failed step after a delay.
  const absl::Status& failure() const { return failure_; }

 private:
  virtual void ClearImage() = 0;
  virtual absl::Status Apply(std::string_view key, std::optional<std::string_view> value) = 0;
  virtual bool KnowsKey(std::string_view key) const = 0;

  void OnReplicaChanged(const PartitionId&) override { Update(); }
  const Replica* FindReplica() const;

  bool MatchesLog(const Replica& replica) const;
  void RestartUnlessMatching(const Replica& replica);
  void ScheduleStep(Duration delay);
  void Step();
  absl::Status Replay(const Buffer& batches);
  absl::Status ReplayBatch(const Buffer& batch);

  const coordinator::Kind kind_;
  const PartitionId id_;
  const uint64_t incarnation_;
  const LocalPartitionRegistry& partitions_;
  Executor& executor_;
  const std::function<void()> on_progress_;
  const uint64_t watch_;
  AsyncBatchReader source_;

  Offset position_;
  absl::Status failure_;
  bool is_step_scheduled_ = false;
  // The log's reset count and compaction offsets at the last check. If they change, the replay may
  // have to restart; see MatchesLog().
  uint64_t resets_ = 0;
  Offset tombstones_removed_below_;
  Offset clean_end_;
  Lifetime lifetime_;
};

// `Image` has the methods Apply() and KnowsKey(), like group::GroupImage.
template <class Image>
class CoordinatorImageReplayer final : public LogReplayer {
 public:
  using LogReplayer::LogReplayer;

  const Image& image() const { return image_; }

 private:
  void ClearImage() override { image_ = Image(); }
  absl::Status Apply(std::string_view key, std::optional<std::string_view> value) override {
    return image_.Apply(key, value);
  }
  bool KnowsKey(std::string_view key) const override { return Image::KnowsKey(key); }

  Image image_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_LOG_REPLAYER_H_
