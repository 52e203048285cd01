#include "broker/server/handover.h"

#include <glog/logging.h>

#include <memory>
#include <utility>

#include "broker/server/shards/shard_survey.h"

namespace conclave::broker {
namespace {

constexpr Duration kHandoverWait = Duration::Seconds(1);
constexpr Duration kHandoverCheckInterval = Duration::Milliseconds(10);
// How much longer the node waits for the answer of a shard.
constexpr Duration kHandoverMargin = Duration::Milliseconds(500);

// Repeats `step` until it returns true or the deadline has passed. Passes its last result to
// `done`.
void RepeatUntil(Executor& executor, MonotonicTime deadline, const std::function<bool()>& step,
                 const std::function<void(bool)>& done) {
  const bool is_complete = step();
  if (is_complete || executor.clock().Now() >= deadline) return done(is_complete);
  executor.PostAfter(kHandoverCheckInterval,
                     [=, &executor] { RepeatUntil(executor, deadline, step, done); });
}

// Adds the shard's ready partitions to `response`. Returns false if the shard must wait for others.
bool PrepareShard(Shard& shard, const v1::PrepareHandoverRequest& request,
                  v1::PrepareHandoverResponse& response) {
  ReplicaManager& replicas = shard.replicas();
  bool is_complete = true;
  for (const v1::Leadership& asked : request.partitions()) {
    const PartitionId id{TopicId::FromBytes(asked.topic_id()).value_or(TopicId()),
                         PartitionIndex(asked.partition())};
    const Partition* partition = replicas.image().FindPartition(id);
    if (partition == nullptr || partition->leader_epoch.value() < asked.leader_epoch()) {
      is_complete = false;  // The metadata is on its way.
      continue;
    }
    if (!replicas.scope().Holds(id, partition) ||
        replicas.scope().MemberIn(*partition) != partition->leader) {
      continue;
    }
    if (replicas.roles().PrepareHandover(id)) {
      *response.add_ready() = asked;
    } else {
      is_complete = false;
    }
  }
  return is_complete;
}

}  // namespace

void PrepareHandover(ShardSet& shards, const v1::PrepareHandoverRequest& request,
                     std::function<void(v1::PrepareHandoverResponse)> done) {
  const auto asked = std::make_shared<const v1::PrepareHandoverRequest>(request);
  const auto response = std::make_shared<v1::PrepareHandoverResponse>();
  const auto ask = [=](DataDirectoryManager::Member& member, int, const ReportFinding& report) {
    Shard& shard = *member.shard;
    const auto part = std::make_shared<v1::PrepareHandoverResponse>();
    const auto step = [=, &shard] {
      part->Clear();
      return PrepareShard(shard, *asked, *part);
    };
    RepeatUntil(shard.executor(), shard.executor().clock().Now() + kHandoverWait, step,
                [=](bool) { report([=] { response->MergeFrom(*part); }); });
  };
  SurveyShards(shards, kHandoverWait + kHandoverMargin, ask,
               [response, done = std::move(done)] { done(std::move(*response)); });
}

void PrepareHandoverOfAll(ShardSet& shards, Duration timeout, std::function<void()> done) {
  const auto ask = [timeout](DataDirectoryManager::Member& member, int,
                             const ReportFinding& report) {
    Shard& shard = *member.shard;
    RepeatUntil(
        shard.executor(), shard.executor().clock().Now() + timeout,
        [&shard] { return shard.replicas().roles().PrepareHandoverOfAll(); },
        [report](bool is_ready) {
          LOG_IF(WARNING, !is_ready)
              << "the broker stops although some followers lack its newest records. "
                 "Records that were acknowledged with acks=1 may be lost";
          report([] {});
        });
  };
  // With one directory, a survey would wait for a blocked shard without a limit.
  const auto finish = [once = std::make_shared<std::function<void()>>(std::move(done))] {
    if (*once) std::exchange(*once, nullptr)();
  };
  Executor& executor = shards.executor();
  const TimerId timer = executor.PostAfter(timeout + kHandoverMargin, finish);
  SurveyShards(shards, timeout + kHandoverMargin, ask, [&executor, timer, finish] {
    executor.Cancel(timer);
    finish();
  });
}

}  // namespace conclave::broker
