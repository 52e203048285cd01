#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_PROGRESS_SENDER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_PROGRESS_SENDER_H_

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/share/share_context.h"
#include "broker/share/progress.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/share_peer.pb.h"

namespace conclave::broker {

// Sends the updates of a shard's share partitions to the coordinators. Each group has one call
// under way, and the next call takes all updates that have arrived meanwhile.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped.
class ShareProgressSender {
 public:
  using Done = std::function<void(const absl::Status&)>;

  // `context` must outlive this object.
  explicit ShareProgressSender(const ShareContext& context) : context_(context) {}

  // Repeats the update until the coordinator stores or refuses it, and then calls `done`. If
  // `owner` is destroyed, the sender gives up and does not call `done`.
  void Send(const std::string& group, const PartitionId& id, const share::ProgressUpdate& update,
            const Lifetime& owner, Done done);

 private:
  struct Waiting {
    v1::StoreShareProgressRequest::Update update;
    std::weak_ptr<const void> owner;
    Done done;
  };

  void CallCoordinator(const std::string& group);
  void OnAnswer(const std::string& group, int count,
                const absl::StatusOr<v1::StoreShareProgressResponse>& answer);

  const ShareContext& context_;
  // The waiting updates by group. A group has an entry while a call to its coordinator is scheduled
  // or in flight.
  std::map<std::string, std::deque<Waiting>> groups_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_PROGRESS_SENDER_H_
