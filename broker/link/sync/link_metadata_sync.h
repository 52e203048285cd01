#ifndef CONCLAVE_BROKER_LINK_SYNC_LINK_METADATA_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_LINK_METADATA_SYNC_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/source/failure_tracker.h"
#include "broker/link/source/source_client.h"
#include "broker/link/sync/commit_watch.h"
#include "broker/link/sync/cut_sync.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link_reports.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// Copies the topics, the ACLs and the offsets of one link in rounds, and detects writes at the
// source to topics that are already promoted. It starts at once, and runs until it is destroyed.
//
// Not thread-safe; use it on `executor`. The references must outlive it.
class LinkMetadataSync {
 public:
  using Opener =
      std::function<absl::StatusOr<std::unique_ptr<SourceClient>>(const v1::LinkRecord&)>;

  LinkMetadataSync(uint64_t link, Opener open, DestinationCluster& local, Executor& executor)
      : link_(link), open_(std::move(open)), local_(local), executor_(executor), running_(Run()) {}

  v1::LinkSyncReport Report() const;
  const CommitWatch& commits() const { return commits_; }

 private:
  // Each text names something that the link does not copy.
  struct Omissions {
    std::vector<std::string> topics;
    std::vector<std::string> acls;
    std::vector<std::string> groups;
  };

  Future<bool> Run();
  Future<absl::Status> RunRound(v1::LinkRecord link);
  // Copies the topics, the group offsets and the ACLs once. Each step runs even if an earlier one
  // has failed.
  Future<absl::Status> CopyAll(const LinkClusters& ends);

  const uint64_t link_;
  const Opener open_;
  DestinationCluster& local_;
  Executor& executor_;
  std::unique_ptr<SourceClient> source_;
  FailureTracker retries_;
  std::optional<MonotonicTime> succeeded_at_;
  CutSync offsets_{executor_.clock()};
  CommitWatch commits_;
  bool is_finished_ = false;
  Omissions omissions_;
  std::vector<std::string> unwatched_;
  std::vector<v1::LateWrites> late_writes_;
  // The groups whose offsets are higher at the source than in this cluster. The list is filled only
  // after the link has promoted all its topics.
  MirroredGroups late_readers_;
  Future<bool> running_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_LINK_METADATA_SYNC_H_
