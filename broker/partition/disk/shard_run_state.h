#ifndef CONCLAVE_BROKER_PARTITION_DISK_SHARD_RUN_STATE_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SHARD_RUN_STATE_H_

#include <glog/logging.h>

#include <functional>
#include <utility>

#include "absl/status/status.h"
#include "broker/partition/disk/data_directory.h"

namespace conclave::broker {

// Whether the partitions of a shard are in use, are being closed, or cannot go on because of an
// error. Not thread-safe; use it on the shard's executor.
class ShardRunState {
 public:
  // `on_fatal` must take the data directory offline. It is called at most once. `directory` must
  // outlive this object.
  ShardRunState(const DataDirectory& directory, std::function<void(const absl::Status&)> on_fatal)
      : directory_(directory), on_fatal_(std::move(on_fatal)) {}

  bool IsRunning() const { return !closing_ && !failed_; }
  bool has_failed() const { return failed_; }

  // Marks the shard as stopping. Call it only once: a second stop would write the clean-stop marker
  // while the first stop is still closing the logs.
  void BeginClosing() { CHECK(!std::exchange(closing_, true)) << "the broker is already stopping"; }

  // Reports a disk error after which the state on disk is unknown. Nothing may
  // be acknowledged any more.
  void Fail(const absl::Status& why) {
    if (std::exchange(failed_, true)) return;
    directory_.ForgetBoot();
    on_fatal_(why);
  }

 private:
  const DataDirectory& directory_;
  const std::function<void(const absl::Status&)> on_fatal_;
  bool closing_ = false;
  bool failed_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SHARD_RUN_STATE_H_
