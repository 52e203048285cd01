#include "broker/partition/streams/replication_sender.h"

#include <utility>

#include "common/error/error.h"

namespace conclave::broker {

ReplicationSender::ReplicationSender(const Options& options, PartitionStates& partitions,
                                     PendingReplicas& pending, const MetadataImage& image,
                                     ReadScheduler& reads, Executor& executor)
    : options_({.cluster_id = options.cluster_id,
                .self = options.self,
                .peer_timeout = kPeerTimeout,
                .keepalive_interval = kKeepaliveInterval}),
      context_{options_, partitions, pending, image, reads, executor} {}

void ReplicationSender::Accept(std::unique_ptr<Stream> stream) {
  const uint64_t number = ++last_number_;
  const FollowerStream::Events events = {.on_identified = [this, number] { Identified(number); },
                                         .on_closed = [this, number] { Erase(number); }};
  auto [it, inserted] = streams_.emplace(
      number, std::make_unique<FollowerStream>(context_, events, std::move(stream)));
  it->second->Start();
}

void ReplicationSender::Identified(uint64_t number) {
  FollowerStream* const stream = streams_.at(number).get();
  FollowerStream*& newest = by_follower_[*stream->follower()];
  if (newest != nullptr) {
    newest->Close(MakeError(v1::STALE_BROKER_EPOCH, "this broker has opened a newer stream"));
  }
  newest = stream;
}

void ReplicationSender::Erase(uint64_t number) {
  const auto found = streams_.find(number);
  if (const auto follower = found->second->follower()) {
    const auto newest = by_follower_.find(*follower);
    if (newest != by_follower_.end() && newest->second == found->second.get()) {
      by_follower_.erase(newest);
    }
  }
  streams_.erase(found);
}

void ReplicationSender::Offer(const Replica& replica) {
  for (const auto& [follower, stream] : by_follower_) stream->Offer(replica.id());
}

void ReplicationSender::Flush() {
  for (const auto& [follower, stream] : by_follower_) stream->Flush();
}

void ReplicationSender::Tick() {
  for (const auto& [number, stream] : streams_) stream->Tick();
}

}  // namespace conclave::broker
