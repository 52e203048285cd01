#include "controller/core/base/slow_broker_detector.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/demotion.h"
#include "common/data/metadata/image.h"

namespace conclave::controller {
namespace {

constexpr int kOutlierFactor = 5;
// So many of the last seven comparisons begin a verdict, and so many prolong it.
constexpr size_t kSlowToBegin = 6;
constexpr size_t kSlowToProlong = 3;
constexpr int kMaxRelapses = 5;
constexpr Duration kRelapseWithin = Duration::Seconds(3600);

void Smooth(double& average, uint64_t value) {
  average += (static_cast<double>(value) - average) / 4;
}

}  // namespace

void SlowBrokerDetector::Begin(const MetadataImage& image, MonotonicTime now) {
  directories_.clear();
  followers_of_.clear();
  syncs_ = responses_ = {};
  for (const auto& [id, broker] : image.brokers()) {
    for (const BrokerDirectory& stored : broker.directories) {
      if (!stored.is_demoted || IsDemotedByOperator(image, id)) continue;
      Directory& directory = directories_[stored.id];
      directory.broker = id;
      directory.evidence = "the previous active controller has found it slow";
      directory.is_demoted = true;
      directory.slow_at = now;
    }
  }
}

void SlowBrokerDetector::OnRegistered(BrokerId broker) {
  followers_of_.erase(broker);
  std::erase_if(directories_, [broker](const auto& each) { return each.second.broker == broker; });
}

void SlowBrokerDetector::Observe(const MetadataImage& image, const Broker& broker,
                                 const v1::DelayReport& report, MonotonicTime now) {
  if (config_.min_delay == Duration()) return directories_.clear();
  CollectVotes(broker.id, report, now);
  for (const BrokerDirectory& stored : broker.directories) {
    Directory& directory = directories_[stored.id];
    directory.broker = broker.id;
    if (!stored.offline) Measure(stored.id, report, directory, now);
    Decide(image, directory, now);
  }
}

SlowBrokerDetector::Verdict SlowBrokerDetector::VerdictOn(DirectoryId directory) const {
  const auto found = directories_.find(directory);
  if (found == directories_.end()) return {};
  return {found->second.evidence, found->second.is_demoted, RecoveryTimeOf(found->second)};
}

std::optional<std::string> SlowBrokerDetector::Compare(const PeerDelays& peers,
                                                       const PeerDelays::Sample& sample,
                                                       const std::string& what) const {
  if (sample.delay < config_.min_delay) return "";
  const std::optional<Duration> normal = peers.NormalFor(sample);
  if (!normal) return std::nullopt;
  if (sample.delay < std::max(*normal * kOutlierFactor, *normal + config_.min_delay)) return "";
  return absl::StrCat(what, " took up to ", sample.delay.milliseconds(),
                      " ms, and those of other brokers ", normal->milliseconds(), " ms");
}

void SlowBrokerDetector::Count(const std::optional<std::string>& comparison, History& history,
                               Directory& directory, MonotonicTime now) {
  if (!comparison) return;
  history <<= 1;
  history[0] = !comparison->empty();
  if (!history[0] || history.count() < (directory.evidence.empty() ? kSlowToBegin : kSlowToProlong))
    return;
  directory.evidence = *comparison;
  directory.slow_at = now;
}

void SlowBrokerDetector::CollectVotes(BrokerId leader, const v1::DelayReport& report,
                                      MonotonicTime now) {
  std::map<DirectoryId, PeerDelays::Sample> samples;
  for (const v1::DelayReport::Follower& follower : report.followers()) {
    const auto found =
        directories_.find(DirectoryId::FromBytes(follower.directory_id()).value_or(DirectoryId()));
    if (found == directories_.end()) continue;
    PeerDelays::Sample& sample = samples[found->first];
    sample = {found->second.broker,
              std::max(sample.delay, Duration::Milliseconds(follower.acknowledgement_ms())),
              found->second.load, now};
    followers_of_[leader].Set(found->first, sample);
  }
  const std::string what = absl::StrCat("its acknowledgements to broker ", leader.value());
  for (const auto& [id, sample] : samples) {
    if (const auto vote = Compare(followers_of_[leader], sample, what))
      directories_[id].votes[leader] = *vote;
  }
}

// Half of the leaders are enough, so that a slow link between two of three brokers is cured, too.
std::optional<std::string> SlowBrokerDetector::TakeVotes(Directory& directory) {
  auto votes = std::exchange(directory.votes, {});
  if (votes.empty()) return std::nullopt;
  const size_t content = std::erase_if(votes, [](const auto& vote) { return vote.second.empty(); });
  return votes.size() >= content ? votes.begin()->second : "";
}

void SlowBrokerDetector::Measure(DirectoryId id, const v1::DelayReport& report,
                                 Directory& directory, MonotonicTime now) {
  v1::DelayReport::Shard sum;
  for (const v1::DelayReport::Shard& shard : report.shards()) {
    // The clients of all directories share the broker's CPU and network.
    sum.set_client_bytes(sum.client_bytes() + shard.client_bytes());
    if (shard.directory_id() != id.ToBytes()) continue;
    sum.set_synced_bytes(sum.synced_bytes() + shard.synced_bytes());
    sum.set_file_reads(sum.file_reads() + shard.file_reads());
    if (shard.has_sync_ms()) sum.set_sync_ms(std::max(sum.sync_ms(), shard.sync_ms()));
  }
  PeerDelays::Load& load = directory.load;
  Smooth(load.client_bytes, sum.client_bytes());
  Smooth(load.synced_bytes, sum.synced_bytes());
  Smooth(load.file_reads, sum.file_reads());

  // The last kind that is slow becomes the evidence, so the kinds that say most about the cause
  // come last.
  Count(TakeVotes(directory), directory.acknowledgements, directory, now);
  if (sum.has_sync_ms()) {
    const PeerDelays::Sample sync{
        directory.broker,
        Duration::Milliseconds(sum.sync_ms()),
        {.synced_bytes = load.synced_bytes, .file_reads = load.file_reads},
        now};
    syncs_.Set(id, sync);
    Count(Compare(syncs_, sync, "the syncs of its disk"), directory.syncs, directory, now);
  }
  const PeerDelays::Sample response{
      directory.broker,
      Duration::Milliseconds(report.response_ms()),
      {.client_bytes = load.client_bytes, .synced_bytes = load.synced_bytes},
      now};
  responses_.Set(id, response);
  Count(Compare(responses_, response, "its waits for the CPU or the network"), directory.responses,
        directory, now);
}

void SlowBrokerDetector::Decide(const MetadataImage& image, Directory& directory,
                                MonotonicTime now) const {
  if (directory.evidence.empty()) return;
  if (now - directory.slow_at > RecoveryTimeOf(directory)) {
    if (std::exchange(directory.is_demoted, false)) directory.recovered_at = now;
    directory.evidence.clear();
    directory.syncs = directory.responses = directory.acknowledgements = History();
    return;
  }
  const auto is_other_demoted = [&](const auto& each) {
    const Broker* other = each.second.is_demoted ? image.FindBroker(each.second.broker) : nullptr;
    return other != nullptr && other->id != directory.broker && !other->fenced;
  };
  if (directory.is_demoted || directory.slow_at != now || image.feature_level() < kDemotionLevel ||
      std::ranges::any_of(directories_, is_other_demoted))
    return;
  directory.is_demoted = true;
  const bool is_relapse = directory.recovered_at && now - *directory.recovered_at < kRelapseWithin;
  directory.relapses = is_relapse ? std::min(directory.relapses + 1, kMaxRelapses) : 0;
}

}  // namespace conclave::controller
