#include "controller/core/base/peer_delays.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {
namespace {

constexpr Duration kMaxSampleAge = Duration::Seconds(10);

bool IsBusier(const PeerDelays::Load& own, const PeerDelays::Load& peer) {
  const auto exceeds = [](double a, double b, double negligible) {
    return a > negligible && a > 1.5 * b;
  };
  return exceeds(own.client_bytes, peer.client_bytes, 1 << 20) ||
         exceeds(own.synced_bytes, peer.synced_bytes, 1 << 20) ||
         exceeds(own.file_reads, peer.file_reads, 20);
}

}  // namespace

std::optional<Duration> PeerDelays::NormalFor(const Sample& sample) const {
  std::map<BrokerId, Duration> slowest;
  for (const auto& [directory, peer] : samples_) {
    if (peer.broker == sample.broker || sample.at - peer.at > kMaxSampleAge ||
        IsBusier(sample.load, peer.load))
      continue;
    slowest[peer.broker] = std::max(slowest[peer.broker], peer.delay);
  }
  if (slowest.empty()) return std::nullopt;
  std::vector<Duration> delays;
  for (const auto& [broker, delay] : slowest) delays.push_back(delay);
  std::ranges::sort(delays);
  return delays[delays.size() / 2];
}

}  // namespace conclave::controller
