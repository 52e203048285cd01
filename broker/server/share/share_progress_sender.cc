#include "broker/server/share/share_progress_sender.h"

#include <utility>

#include "broker/share/progress_protos.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "glog/logging.h"

namespace conclave::broker {

void ShareProgressSender::Send(const std::string& group, const PartitionId& id,
                               const share::ProgressUpdate& update, const Lifetime& owner,
                               Done done) {
  Waiting waiting{{}, owner.Watch(), std::move(done)};
  waiting.update.set_topic_id(id.topic.ToBytes());
  waiting.update.set_partition(id.index.value());
  *waiting.update.mutable_progress() = share::ToProto(update);
  if (!groups_.contains(group)) context_.executor().Post([this, group] { CallCoordinator(group); });
  groups_[group].push_back(std::move(waiting));
}

void ShareProgressSender::CallCoordinator(const std::string& group) {
  constexpr size_t kEnoughBytes = 256 << 10;
  std::deque<Waiting>& queue = groups_.at(group);
  std::erase_if(queue, [](const Waiting& waiting) { return waiting.owner.expired(); });
  if (queue.empty()) return static_cast<void>(groups_.erase(group));
  v1::StoreShareProgressRequest request;
  request.set_group(group);
  for (size_t i = 0, bytes = 0; i < queue.size() && bytes < kEnoughBytes; ++i)
    bytes += (*request.add_updates() = queue[i].update).ByteSizeLong();
  const int count = request.updates_size();
  context_.store(std::move(request),
                 std::bind_front(&ShareProgressSender::OnAnswer, this, group, count));
}

void ShareProgressSender::OnAnswer(const std::string& group, int count,
                                   const absl::StatusOr<v1::StoreShareProgressResponse>& answer) {
  const auto next_call = [this, group] { CallCoordinator(group); };
  if (answer.ok() ? answer->errors_size() != count : IsRetriable(answer.status()))
    return static_cast<void>(context_.executor().PostAfter(Duration::Milliseconds(100), next_call));
  std::deque<Waiting>& queue = groups_.at(group);
  CHECK_LE(count, std::ssize(queue));
  for (int i = 0; i < count; ++i) {
    const Waiting answered = std::move(queue.front());
    queue.pop_front();
    if (!answered.owner.expired())
      answered.done(answer.ok() ? StatusFromError(answer->errors(i)) : answer.status());
  }
  // The share partitions first add their next updates.
  context_.executor().Post(next_call);
}

}  // namespace conclave::broker
