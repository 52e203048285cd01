#include "broker/partition/replication/replication_sender.h"

#include <utility>

#include "broker/partition/disk/delay_meter.h"
#include "common/base/error/error.h"

namespace conclave::broker {

ReplicationSender::ReplicationSender(const Options& options, LocalPartitionRegistry& partitions,
                                     DirtyReplicaQueue& pending, const MetadataImage& image,
                                     ReadScheduler& reads, CatchUpRateController& pace,
                                     DelayMeter& delays, Executor& executor)
    : options_({.cluster_id = options.cluster_id,
                .self = options.self,
                .peer_timeout = kPeerTimeout,
                .keepalive_interval = kKeepaliveInterval}),
      context_{options_, partitions, pending, image, reads, pace, delays, executor} {}

void ReplicationSender::Accept(std::unique_ptr<Stream> stream) {
  const uint64_t number = ++last_number_;
  const FollowerStream::Events events = {
      .on_identified = [this, number] { Identified(number); },
      .on_closed = [this, number] { streams_.erase(number); },
      .on_session = [this, number](const PartitionId& id) { OnSession(number, id); }};
  auto [it, inserted] = streams_.emplace(
      number, std::make_unique<FollowerStream>(context_, events, std::move(stream)));
  it->second->Start();
}

void ReplicationSender::Identified(uint64_t number) {
  const FollowerStream& newest = *streams_.at(number);
  for (const auto& [other, stream] : streams_) {
    if (other == number || stream->follower() != newest.follower()) continue;
    if (stream->follower_epoch() != newest.follower_epoch() ||
        stream->follower_shard() == newest.follower_shard()) {
      stream->Close(MakeError(v1::STALE_BROKER_EPOCH, "this broker has opened a newer stream"));
    }
  }
}

// If the follower's replica was in another directory before, the stream of another shard may still
// have a session for it. That stream must not get the records.
void ReplicationSender::OnSession(uint64_t number, const PartitionId& id) {
  const std::optional<BrokerId> follower = streams_.at(number)->follower();
  for (const auto& [other, stream] : streams_) {
    if (other != number && stream->follower() == follower) stream->EndSession(id);
  }
}

void ReplicationSender::Offer(const Replica& replica) {
  for (const auto& [number, stream] : streams_) stream->Offer(replica.id());
}

void ReplicationSender::Flush() {
  for (const auto& [number, stream] : streams_) stream->Flush();
}

void ReplicationSender::Tick() {
  for (const auto& [number, stream] : streams_) stream->Tick();
}

}  // namespace conclave::broker
