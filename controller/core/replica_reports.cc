#include "controller/core/replica_reports.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/text/utf8.h"

namespace conclave::controller {
namespace {

// The maximum length in bytes of a broker's description of damage.
constexpr size_t kMaxWhat = 500;

// Shortens a text to kMaxWhat bytes and to valid UTF-8. Protobuf would write invalid UTF-8 but fail
// to parse it again.
std::string Shortened(std::string what) {
  if (what.size() > kMaxWhat) what.resize(kMaxWhat);
  while (!IsValidUtf8(what)) what.pop_back();
  return what;
}

// Returns nullopt if the topic id is invalid.
template <class Report>
std::optional<PartitionId> IdOf(const Report& report) {
  const auto topic = TopicId::FromBytes(report.topic_id());
  if (!topic) return std::nullopt;
  return PartitionId{*topic, PartitionIndex(report.partition())};
}

}  // namespace

bool ReplicaReports::Update(BrokerId broker, const v1::BrokerHeartbeat& heartbeat,
                            MonotonicTime now) {
  BrokerReports reported;
  for (const v1::DamagedReplica& damaged : heartbeat.damaged()) {
    if (const auto id = IdOf(damaged)) {
      reported.damages[*id] = {Shortened(damaged.what()), damaged.open()};
    }
  }
  for (const v1::ReplicaEnd& end : heartbeat.replica_ends()) {
    if (const auto id = IdOf(end)) {
      reported.ends[*id] = {LeaderEpoch(end.last_epoch()), Offset(end.log_end_offset())};
    }
  }
  reported.disk_hangs = heartbeat.disk_hangs();
  reported.full_disk = FullDiskOf(broker);
  reported.full_disk.Update(heartbeat.disk_full(), now);
  for (const int32_t id : heartbeat.unreachable_brokers()) reported.unreachable.emplace(id);
  if (reported.damages.empty() && reported.ends.empty() && !reported.disk_hangs &&
      !reported.full_disk.WasRecentlyFull() && reported.unreachable.empty()) {
    return brokers_.erase(broker) > 0 ||
           std::any_of(brokers_.begin(), brokers_.end(), [broker](const auto& other) {
             return other.second.unreachable.contains(broker);
           });
  }
  brokers_[broker] = std::move(reported);
  return true;
}

const ReplicaReports::Damages& ReplicaReports::DamagedOn(BrokerId broker) const {
  static const Damages kNone;
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? kNone : found->second.damages;
}

const ReplicaReports::Ends& ReplicaReports::EndsOn(BrokerId broker) const {
  static const Ends kNone;
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? kNone : found->second.ends;
}

bool ReplicaReports::IsDamaged(BrokerId broker, const PartitionId& id) const {
  return DamagedOn(broker).contains(id);
}

bool ReplicaReports::HasHangingDisk(BrokerId broker) const {
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && found->second.disk_hangs;
}

FullDiskTimer ReplicaReports::FullDiskOf(BrokerId broker) const {
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? FullDiskTimer() : found->second.full_disk;
}

bool ReplicaReports::CannotReach(BrokerId follower, BrokerId leader) const {
  const auto found = brokers_.find(follower);
  return found != brokers_.end() && found->second.unreachable.contains(leader);
}

std::optional<ReplicaEnd> ReplicaReports::EndOf(BrokerId broker, const PartitionId& id) const {
  const Ends& ends = EndsOn(broker);
  const auto end = ends.find(id);
  if (end == ends.end()) return std::nullopt;
  return end->second;
}

}  // namespace conclave::controller
