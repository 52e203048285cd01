#include "controller/core/base/peer_delays.h"

#include <algorithm>
#include <map>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {
namespace {

constexpr Duration kMaxSampleAge = Duration::Seconds(10);
// A peer's sample counts until the same directory has one that is this much newer. The window grows
// with the compared delay, so that it includes the previous one of several common stalls.
constexpr Duration kLeastWindow = Duration::Seconds(3);
constexpr Duration kGreatestWindow = Duration::Seconds(15);
// This much work in a second explains no delay, even on a hard disk.
constexpr double kLightBytes = 8 << 20;
constexpr double kLightReads = 100;

bool IsBusier(const PeerDelays::Load& own, const PeerDelays::Load& peer) {
  const auto exceeds = [](double a, double b, double negligible) {
    return a > negligible && a > 1.5 * b;
  };
  return exceeds(own.client_bytes, peer.client_bytes, kLightBytes) ||
         exceeds(own.synced_bytes, peer.synced_bytes, kLightBytes) ||
         exceeds(own.file_reads, peer.file_reads, kLightReads);
}

}  // namespace

void PeerDelays::Add(DirectoryId directory, const Sample& sample) {
  std::vector<Sample>& recent = samples_[directory];
  std::erase_if(recent, [&](const Sample& old) { return sample.at - old.at >= kGreatestWindow; });
  recent.push_back(sample);
}

std::vector<Duration> PeerDelays::PeersOf(const Sample& sample) const {
  const Duration window = kLeastWindow + Duration::Seconds(sample.delay.milliseconds() / 1000 * 2);
  std::map<BrokerId, Duration> slowest;
  for (const auto& [directory, recent] : samples_) {
    const Sample& newest = recent.back();
    if (newest.broker == sample.broker || sample.at - newest.at > kMaxSampleAge) continue;
    for (const Sample& peer : recent) {
      if (newest.at - peer.at >= window || IsBusier(sample.load, peer.load)) continue;
      slowest[peer.broker] = std::max(slowest[peer.broker], peer.delay);
    }
  }
  std::vector<Duration> delays;
  for (const auto& [broker, delay] : slowest) delays.push_back(delay);
  std::ranges::sort(delays);
  return delays;
}

}  // namespace conclave::controller
