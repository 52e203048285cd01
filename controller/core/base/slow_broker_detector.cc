#include "controller/core/base/slow_broker_detector.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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
// A demoted directory that has not been slow for this long gives way to any slow one.
constexpr Duration kGivesWayAfter = Duration::Seconds(15);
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
  for (const bool without_sync : {true, false}) CollectVotes(broker.id, without_sync, report, now);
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

std::optional<SlowBrokerDetector::Comparison> SlowBrokerDetector::Compare(
    const PeerDelays& peers, const PeerDelays::Sample& sample, const std::string& what) const {
  if (sample.delay < config_.min_delay) return Comparison();
  const auto exceeds = [&](Duration normal) {
    return sample.delay >= std::max(normal * kOutlierFactor, normal + config_.min_delay);
  };
  const std::vector<Duration> all = peers.PeersOf({sample.broker, sample.delay, {}, sample.at});
  if (all.empty()) return std::nullopt;
  const Duration normal = all[(all.size() - 1) / 2];
  if (!exceeds(normal)) return Comparison();
  const std::vector<Duration> as_busy = peers.PeersOf(sample);
  return Comparison{absl::StrCat(what, " took about ", sample.delay.milliseconds(),
                                 " ms, and those of other brokers ", normal.milliseconds(), " ms",
                                 as_busy.empty() ? ". It has much more load than they have" : ""),
                    !as_busy.empty() && exceeds(as_busy[as_busy.size() / 2]), sample.delay};
}

void SlowBrokerDetector::Count(const std::optional<Comparison>& comparison, History& history,
                               Directory& directory, MonotonicTime now) {
  if (!comparison) return;
  const bool is_slow = !comparison->evidence.empty();
  history.slow.Add(is_slow, comparison->delay);
  history.outlier.Add(comparison->is_outlier, comparison->delay);
  if (!is_slow || !(directory.evidence.empty() ? history.slow.IsSlow() : history.slow.StaysSlow()))
    return;
  if (history.outlier.IsSlow()) directory.outlier_at = now;
  directory.evidence = comparison->evidence;
  directory.delay = comparison->delay;
  directory.slow_at = now;
}

void SlowBrokerDetector::CollectVotes(BrokerId leader, bool without_sync,
                                      const v1::DelayReport& report, MonotonicTime now) {
  PeerDelays& peers = followers_of_[leader][without_sync];
  std::map<DirectoryId, PeerDelays::Sample> samples;
  for (const v1::DelayReport::Follower& follower : report.followers()) {
    const auto found =
        directories_.find(DirectoryId::FromBytes(follower.directory_id()).value_or(DirectoryId()));
    if (found == directories_.end() || follower.without_sync() != without_sync) continue;
    PeerDelays::Sample& sample = samples[found->first];
    sample = {found->second.broker,
              std::max(sample.delay, Duration::Milliseconds(follower.acknowledgement_ms())),
              found->second.load, now};
    peers.Add(found->first, sample);
  }
  const std::string what = absl::StrCat("its acknowledgements to broker ", leader.value());
  for (const auto& [id, sample] : samples) {
    if (const auto vote = Compare(peers, sample, what)) directories_[id].votes[leader] = *vote;
  }
}

// Half of the leaders are enough, so that a slow link between two of three brokers is cured, too.
std::optional<SlowBrokerDetector::Comparison> SlowBrokerDetector::TakeVotes(Directory& directory) {
  auto votes = std::exchange(directory.votes, {});
  if (votes.empty()) return std::nullopt;
  std::vector<Comparison> sorted;
  for (auto& [leader, vote] : votes) sorted.push_back(std::move(vote));
  std::ranges::stable_sort(
      sorted, {}, [](const Comparison& vote) { return std::pair(vote.is_outlier, vote.delay); });
  return sorted[sorted.size() / 2];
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
    syncs_.Add(id, sync);
    Count(Compare(syncs_, sync, "the syncs or writes of its disk"), directory.syncs, directory,
          now);
  }
  const PeerDelays::Sample response{
      directory.broker,
      Duration::Milliseconds(report.response_ms()),
      {.client_bytes = load.client_bytes, .synced_bytes = load.synced_bytes},
      now};
  responses_.Add(id, response);
  Count(Compare(responses_, response, "its waits for the CPU or the network"), directory.responses,
        directory, now);
}

void SlowBrokerDetector::Decide(const MetadataImage& image, Directory& directory,
                                MonotonicTime now) {
  if (directory.evidence.empty()) return;
  if (now - directory.slow_at > RecoveryTimeOf(directory)) {
    if (std::exchange(directory.is_demoted, false)) directory.recovered_at = now;
    directory.evidence.clear();
    directory.syncs = directory.responses = directory.acknowledgements = History();
    return;
  }
  if (directory.is_demoted || directory.outlier_at != now || image.feature_level() < kDemotionLevel)
    return;
  // A broker takes the place of the demoted one only if it is much slower still.
  std::vector<Directory*> replaced;
  for (auto& [id, other] : directories_) {
    const Broker* broker = other.is_demoted ? image.FindBroker(other.broker) : nullptr;
    if (broker == nullptr || broker->id == directory.broker || broker->fenced) continue;
    if (now - other.slow_at < kGivesWayAfter && directory.delay < other.delay * kOutlierFactor)
      return;
    replaced.push_back(&other);
  }
  for (Directory* other : replaced) other->is_demoted = false;
  directory.is_demoted = true;
  const bool is_relapse = directory.recovered_at && now - *directory.recovered_at < kRelapseWithin;
  directory.relapses = is_relapse ? std::min(directory.relapses + 1, kMaxRelapses) : 0;
}

}  // namespace conclave::controller
