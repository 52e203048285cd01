#include "broker/server/liveness/traffic_survey.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "broker/server/shards/shard_survey.h"

namespace conclave::broker {
namespace {

// The LivenessWitness does not trust a measurement that takes this long.
constexpr Duration kTimeout = Duration::Seconds(5);

struct Totals {
  uint64_t messages = 0;
  // Counting the bytes is expensive, and gives the same result on every shard.
  std::atomic<uint64_t> bytes = 0;
};

}  // namespace

void MeasureTraffic(ShardSet& shards, BrokerId leader,
                    std::function<void(LivenessWitness::Traffic)> done) {
  const auto totals = std::make_shared<Totals>();
  const auto ask = [totals, leader](DataDirectoryManager::Member& member, int,
                                    const ReportFinding& report) {
    const ReplicationReceiver& receiver = member.shard->replicas().receiver();
    if (totals->bytes == 0) {
      if (const uint64_t bytes = receiver.BytesFrom(leader); bytes > 0) totals->bytes = bytes;
    }
    report([totals, messages = receiver.MessagesFrom(leader)] { totals->messages += messages; });
  };
  SurveyShards(shards, kTimeout, ask, [totals, done = std::move(done)] {
    done({.messages = totals->messages, .bytes = totals->bytes});
  });
}

}  // namespace conclave::broker
