#include "controller/balance/load_tracker.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::controller {

namespace {

// The time constants of the moving averages.
constexpr double kTrafficSeconds = 300;
constexpr double kGrowthSeconds = 5;
// A removed log counts as freed for at least this long, which is the default of
// file.delete.delay.ms.
constexpr Duration kShortestDelay = Duration::Seconds(60);
// The time that a broker may need after the delay to delete the files and report the free space.
constexpr Duration kDeletionTime = Duration::Seconds(30);

Duration DeletionDelayOf(const v1::DescribeBrokerResponse& answer) {
  const std::string key = "file.delete.delay.ms";
  std::string value;
  for (const v1::BrokerSetting& setting : answer.settings()) {
    if (setting.key() == key) value = setting.value();
  }
  if (answer.cluster_settings().contains(key)) value = answer.cluster_settings().at(key);
  if (answer.own_settings().contains(key)) value = answer.own_settings().at(key);
  int64_t ms = 0;
  return absl::SimpleAtoi(value, &ms) ? Duration::Milliseconds(ms) : Duration();
}

// Returns true if the partition exists, but has no replica in `directory`.
bool HasMovedAway(const MetadataContents& metadata, const PartitionId& id, DirectoryId directory) {
  const auto topic = metadata.topics->find(id.topic);
  const auto index = static_cast<size_t>(id.index.value());
  if (topic == metadata.topics->end() || index >= topic->second->partitions.size()) return false;
  return std::ranges::count(topic->second->partitions[index].replicas, directory,
                            &PartitionReplica::directory) == 0;
}

bool HasCompleteReplicaIn(const Partition& partition, DirectoryId directory) {
  return std::ranges::any_of(partition.replicas, [&](const PartitionReplica& replica) {
    return replica.directory == directory && !partition.IsBeingAdded(replica.broker);
  });
}

// A counter starts at 0 again when the broker opens the log.
double IncreaseOf(uint64_t before, uint64_t now) {
  return now > before ? static_cast<double>(now - before) : 0;
}

}  // namespace

const LoadTracker::Log* LoadTracker::PartitionLoad::In(DirectoryId directory) const {
  const auto found = std::ranges::find(logs, directory, &Log::directory);
  return found == logs.end() ? nullptr : &*found;
}

void LoadTracker::Update(const MetadataContents& metadata, const BrokerAnswers& answers,
                         MonotonicTime now) {
  const double seconds = (now - std::exchange(updated_at_, now).value_or(now)).seconds();
  for (auto& [topic, partitions] : topics_) {
    for (PartitionLoad& load : partitions) {
      load.traffic *= kTrafficSeconds / (kTrafficSeconds + seconds);
      for (Log& log : load.logs) log.is_current = false;
    }
  }
  disks_.clear();
  for (const auto& [broker, answer] : answers) {
    if (answer.ok() && answer->broker_id() == broker.value())
      ReadAnswer(metadata, *answer, seconds);
  }
  Sweep(metadata, now);
  CountRemovals(metadata, now);
  ApplyTiers(metadata.bucket);
}

void LoadTracker::ApplyTiers(const BucketState& bucket) {
  bucket.ForEachTier([this](const PartitionId& id, const v1::TierPointer& tier) {
    const int64_t uploaded = tier.end() - tier.log_start();
    if (tier.is_backup() || uploaded == 0 || !LoadOf(id).bytes || LoadOf(id).logs.empty()) return;
    PartitionLoad& load = topics_[id.topic][static_cast<size_t>(id.index.value())];
    load.bytes = std::ranges::max(load.logs, {}, &Log::bytes).bytes;
    const int64_t waiting =
        std::ranges::max(load.logs, {}, &Log::end_offset).end_offset - tier.end();
    const double bytes = static_cast<double>(tier.record_bytes()) * static_cast<double>(waiting) /
                         static_cast<double>(uploaded);
    load.bytes_to_copy =
        static_cast<uint64_t>(std::clamp(bytes, 0.0, static_cast<double>(*load.bytes)));
  });
}

void LoadTracker::ReadAnswer(const MetadataContents& metadata,
                             const v1::DescribeBrokerResponse& answer, double seconds) {
  std::vector<DirectoryId> directories;
  for (const v1::DirectoryDescription& described : answer.directories()) {
    const DirectoryId id =
        directories.emplace_back(DirectoryId::FromBytes(described.id()).value_or(DirectoryId()));
    if (described.state() == v1::DIRECTORY_STATE_OFFLINE ||
        described.state() == v1::DIRECTORY_STATE_HANGS)
      continue;
    const uint64_t capacity = described.total_bytes();
    disks_[id] = {.capacity = capacity,
                  .used = capacity - std::min(capacity, described.free_bytes()),
                  .is_writable = described.state() == v1::DIRECTORY_STATE_ONLINE,
                  .reserved = described.reserved_bytes(),
                  .file_system = described.file_system(),
                  .deletion_delay = DeletionDelayOf(answer)};
  }
  for (const v1::LogDescription& log : answer.logs()) {
    const auto topic =
        metadata.topics->find(TopicId::FromBytes(log.topic_id()).value_or(TopicId()));
    const auto index = static_cast<size_t>(log.partition());
    const auto directory = static_cast<size_t>(log.directory());
    if (topic == metadata.topics->end() || index >= topic->second->partitions.size() ||
        directory >= directories.size()) {
      continue;
    }
    std::vector<PartitionLoad>& loads = topics_[topic->first];
    loads.resize(std::max(loads.size(), topic->second->partitions.size()));
    ReadLog(log, directories[directory], topic->second->partitions[index], seconds, loads[index]);
  }
}

void LoadTracker::ReadLog(const v1::LogDescription& described, DirectoryId directory,
                          const Partition& partition, double seconds, PartitionLoad& load) {
  Log now{
      directory, described.size_bytes(),    described.appended_bytes(), described.sent_bytes(), 0,
      true,      described.log_end_offset()};
  if (described.leader()) load.bytes = load.bytes_to_copy = now.bytes;
  now.is_complete = HasCompleteReplicaIn(partition, directory);
  const auto before = std::ranges::find(load.logs, directory, &Log::directory);
  if (before == load.logs.end()) return load.logs.push_back(now);
  now.is_complete = now.is_complete || before->is_complete;
  const double appended =
      described.leader() ? IncreaseOf(before->appended_bytes, now.appended_bytes) : 0;
  const double sent = IncreaseOf(before->sent_bytes, now.sent_bytes) /
                      static_cast<double>(partition.ReplicasForMinIsr());
  load.traffic += (appended + sent) / (kTrafficSeconds + seconds);
  const double memory = before->growth == 0 ? 0 : kGrowthSeconds;
  now.growth = (before->growth * memory + IncreaseOf(before->bytes, now.bytes)) /
               std::max(memory + seconds, 0.1);
  *before = now;
}

void LoadTracker::Sweep(const MetadataContents& metadata, MonotonicTime now) {
  for (auto& [topic, partitions] : topics_) {
    for (size_t index = 0; index < partitions.size(); ++index) {
      const PartitionId id{topic, PartitionIndex(static_cast<int32_t>(index))};
      std::erase_if(partitions[index].logs, [&](const Log& log) {
        if (!log.is_current && disks_.contains(log.directory))
          removals_.push_back({now, log.directory, log.bytes, id, log.is_complete});
        return !log.is_current;
      });
    }
  }
  std::erase_if(topics_,
                [&](const auto& topic) { return !metadata.topics->contains(topic.first); });
}

void LoadTracker::CountRemovals(const MetadataContents& metadata, MonotonicTime now) {
  for (Removal& removal : removals_) {
    if (const Disk* disk = FindDisk(removal.directory)) removal.delay = disk->deletion_delay;
    // Only the log of a moved replica is sure to wait. A broker that needs room deletes the logs of
    // purged topics early.
    if (!removal.was_complete || !HasMovedAway(metadata, removal.partition, removal.directory))
      removal.delay = Duration();
  }
  std::erase_if(removals_, [now](const Removal& removal) {
    return now >= removal.at + std::max(removal.delay, kShortestDelay) + kDeletionTime;
  });
  for (const Removal& removal : removals_) {
    if (const auto disk = disks_.find(removal.directory); disk != disks_.end())
      disk->second.freed += removal.bytes;
  }
}

const LoadTracker::PartitionLoad& LoadTracker::LoadOf(const PartitionId& id) const {
  static const auto* const kNone = new PartitionLoad;
  const auto topic = topics_.find(id.topic);
  const auto index = static_cast<size_t>(id.index.value());
  return topic == topics_.end() || index >= topic->second.size() ? *kNone : topic->second[index];
}

const LoadTracker::Disk* LoadTracker::FindDisk(DirectoryId directory) const {
  const auto found = disks_.find(directory);
  return found == disks_.end() ? nullptr : &found->second;
}

}  // namespace conclave::controller
