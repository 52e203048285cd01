#ifndef CONCLAVE_BROKER_LINK_SYNC_LINK_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_LINK_SYNC_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/source/retry_state.h"
#include "broker/link/source/source_cluster.h"
#include "broker/link/sync/local_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link_records.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::link {

// Copies the topics, the ACLs and the offsets of one link in rounds, and watches the source of its
// promoted topics. It starts at once, and runs until it is destroyed.
//
// Not thread-safe; use it on `executor`. The references must outlive it.
class LinkSync {
 public:
  using Opener =
      std::function<absl::StatusOr<std::unique_ptr<SourceCluster>>(const v1::LinkRecord&)>;

  LinkSync(uint64_t link, Opener open, LocalCluster& local, Executor& executor)
      : link_(link), open_(std::move(open)), local_(local), executor_(executor), running_(Run()) {}

  v1::LinkSyncReport Report() const;

 private:
  Future<bool> Run();
  Future<absl::Status> RunRound(v1::LinkRecord link);
  // Each step of a round runs even if an earlier one has failed.
  Future<absl::Status> CopyAll(const LinkEnds& ends);

  const uint64_t link_;
  const Opener open_;
  LocalCluster& local_;
  Executor& executor_;
  std::unique_ptr<SourceCluster> source_;
  RetryState retries_;
  std::optional<MonotonicTime> succeeded_at_;
  CopiedGroups groups_;
  std::vector<std::string> omissions_;
  std::vector<v1::LateWrites> late_writes_;
  Future<bool> running_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_LINK_SYNC_H_
