#include "broker/partition/replication/follower_appender.h"

#include <variant>

#include "common/base/error/error.h"

namespace conclave::broker {

using replication::FollowerReplica;

namespace {

// Messages without records need memory, too.
size_t MemoryOf(const FollowerAppender::Message& message) {
  return sizeof(message) + message.data.batches.size();
}

}  // namespace

void FollowerAppender::Deliver(Replica& replica, Message message) {
  if (!replica.follower()->IsCurrent(message.session, message.leader_epoch)) return;
  const auto found = waiting_.find(replica.id());
  if (found == waiting_.end() || found->second->front().session != message.session) {
    Forget(replica.id());
    if (TryAppend(replica, message)) return;
    Wait(replica, waiting_[replica.id()] = std::make_shared<Messages>());
  }
  bytes_ += MemoryOf(message);
  Messages& messages = *waiting_[replica.id()];
  messages.push_back(std::move(message));
  if (bytes_ > max_bytes_ && messages.size() > 1) {
    Fail(replica, MakeError(v1::OVERLOADED, "too many records wait for the disk of this broker"));
  }
}

void FollowerAppender::Forget(const PartitionId& id) {
  const auto found = waiting_.find(id);
  if (found == waiting_.end()) return;
  for (const Message& message : *found->second) bytes_ -= MemoryOf(message);
  waiting_.erase(found);
}

bool FollowerAppender::TryAppend(Replica& replica, Message& message) {
  Buffer& batches = message.data.batches;
  for (;;) {
    FollowerReplica* follower = replica.follower();
    if (follower == nullptr || !follower->IsCurrent(message.session, message.leader_epoch))
      return true;
    const auto bytes = replica.appender().PrepareFollowerAppend(
        message.data.batches, message.data.tombstones_removed_below);
    if (!bytes) return false;
    const Buffer rest = batches.Sub(*bytes, batches.size() - *bytes);
    if (!rest.empty()) batches = batches.Sub(0, *bytes);
    on_result_(replica, follower->OnData(message.session, message.leader_epoch, message.data));
    if (rest.empty()) return true;
    batches = rest;
  }
}

// The replica owns the callback, so it exists when that is called.
void FollowerAppender::Wait(Replica& replica, const std::shared_ptr<Messages>& messages) {
  replica.appender().AfterFileChange(
      [this, &replica, weak = std::weak_ptr(messages)](const absl::Status& result) {
        const std::shared_ptr<Messages> waiting = weak.lock();
        if (waiting == nullptr) return;
        result.ok() ? Resume(replica, waiting) : Fail(replica, result);
      });
}

void FollowerAppender::Resume(Replica& replica, const std::shared_ptr<Messages>& messages) {
  for (; !messages->empty(); messages->pop_front()) {
    bytes_ -= MemoryOf(messages->front());
    if (TryAppend(replica, messages->front())) continue;
    bytes_ += MemoryOf(messages->front());
    return Wait(replica, messages);
  }
  waiting_.erase(replica.id());
}

void FollowerAppender::Fail(Replica& replica, const absl::Status& why) {
  const Message last = waiting_.at(replica.id())->back();
  Forget(replica.id());
  if (FollowerReplica* follower = replica.follower()) {
    on_result_(replica, follower->OnAppendFailed(last.session, last.leader_epoch, last.data, why));
  }
}

}  // namespace conclave::broker
