#include "tests/simulation/cluster/data_invariants.h"

#include <algorithm>

#include "broker/log/checkpoints/partition_file.h"
#include "common/base/error/error.h"
#include "common/base/types/deletion_reason.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "common/data/record/batch_check.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

namespace {

constexpr uint64_t kSweepEvery = 4096;

}  // namespace

DataInvariants::DataInvariants(ControlPlane& plane)
    : plane_(plane), seen_(static_cast<size_t>(plane.nodes())) {
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    for (const control_sim::SimDisk& disk : plane_.DisksOf(node))
      durable_[node].emplace_back(*disk.fs, disk.path);
  }
  plane_.SetReplicaObserver([this](int node, const broker::Replica& replica) {
    changed_.emplace_back(node, replica.id());
  });
}

std::string DataInvariants::Check() {
  if (++checks_ % kSweepEvery == 0) return CheckAll();
  while (!changed_.empty()) {
    const auto [node, id] = changed_.back();
    changed_.pop_back();
    if (!plane_.IsUp(node)) continue;
    const broker::Replica* replica = plane_.FindReplica(node, id);
    if (replica == nullptr) continue;
    std::string broken = CheckReplica(node, *replica);
    if (!broken.empty()) return broken;
  }
  return "";
}

std::string DataInvariants::CheckAll() {
  changed_.clear();
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    std::string broken;
    for (const broker::ReplicaManager* shard : plane_.ShardsOf(node)) {
      shard->partitions().ForEachReplica([&](const broker::Replica& replica) {
        const bool counts = plane_.FindReplica(node, replica.id()) == &replica;
        if (broken.empty() && counts) broken = CheckReplica(node, replica);
      });
    }
    if (!broken.empty()) return broken;
  }
  return "";
}

Offset DataInvariants::ReplaceHistory(const PartitionId& id, Offset end, LeaderEpoch epoch) {
  std::map<Offset, Committed>& history = history_[id];
  if (IsCommitted(id, end)) end = std::prev(history.upper_bound(end))->first;
  history.erase(history.lower_bound(end), history.end());
  if (compacted_.contains(id)) compacted_.at(id).Truncate(end);
  for (auto& of_node : seen_) of_node.erase(id);
  return replaced_[id][epoch] = end;
}

bool DataInvariants::HasReplacedRecords(const broker::Replica& replica) const {
  const auto replaced = replaced_.find(replica.id());
  return replaced != replaced_.end() &&
         std::ranges::any_of(replaced->second, [&](const auto& each) {
           return replica.log().last_epoch() < each.first && replica.log().log_end() > each.second;
         });
}

std::string DataInvariants::CheckReplica(int node, const broker::Replica& replica) {
  // The log cannot be read now. The replica is checked when its truncation has ended.
  if (replica.log().is_truncating()) return "";
  if (HasReplacedRecords(replica)) {
    seen_[static_cast<size_t>(node)].erase(replica.id());
    return "";
  }
  Seen& seen = seen_[static_cast<size_t>(node)][replica.id()];
  std::string broken = Compare(node, replica, seen);
  if (broken.empty()) broken = CheckCompacted(node, replica, seen);
  if (broken.empty()) return "";
  return ControlPlane::NameOf(node) + ", " + replica.name() + ": " + broken;
}

void DataInvariants::ForgetDurable(int node, const broker::Replica& replica) {
  for (DurableLogs& logs : durable_.at(node)) logs.Forget(replica.log().directory());
}

std::string DataInvariants::Compare(int node, const broker::Replica& replica, Seen& seen) {
  // The shards of different disks count their replicas independently.
  const auto disk = static_cast<uint64_t>(plane_.DiskWith(node, replica));
  const std::pair life(plane_.StartsOf(node),
                       replica.incarnation() * ControlPlane::kMaxDisks + disk);
  if (seen.life != life) {
    if (seen.life.first == life.first) {
      damaged_.erase({node, replica.id()});
      // The replica was moved to another broker and back.
      const auto set_aside = plane_.DiskOf(node).Exists("data/damaged/" + ToString(replica.id()));
      if (set_aside.ok() && *set_aside) ++counters_.replaced;
    } else if (replica.log().log_end() < seen.log_end) {
      ++counters_.recovered_shorter;
    }
    seen = Seen();
    seen.life = life;
    seen.verified = seen.log_start = replica.log().log_start();
    ForgetDurable(node, replica);
  }
  if (replica.config().compaction) ObserveCompacted(replica, seen);
  if (const replication::LeaderReplica* leader = replica.leader()) {
    const auto [it, added] =
        leaders_.emplace(std::pair(replica.id(), leader->leader_epoch()), BrokerId(node));
    if (added) ++counters_.leaders;
    if (it->second != BrokerId(node)) {
      return "leads in leader epoch " + ToString(leader->leader_epoch()) + ", as " +
             ControlPlane::NameOf(it->second.value()) + " did";
    }
  }
  const Offset before = seen.log_end;
  const Offset end = replica.log().log_end();
  if (end < seen.log_end) {
    ++counters_.truncations;
    ForgetDurable(node, replica);
  }
  // An interrupted truncation has lowered the log end, but shortens the file only later.
  if (std::exchange(seen.is_interrupted, replica.log().IsInterrupted()))
    ForgetDurable(node, replica);
  seen.log_end = end;
  if (end < seen.verified) {
    return "truncated to " + ToString(end) + ", below its high watermark " +
           ToString(seen.verified);
  }
  const Offset start = replica.log().log_start();
  if (start > seen.log_start) {
    // The log start has passed the end of the log, so the replica was rebuilt from the leader.
    if (start == end && start > before) ++counters_.rebuilt;
    ++counters_.log_starts_moved;
    ForgetDurable(node, replica);
  }
  if (start < seen.log_start) return "the log start fell to " + ToString(start);
  const bool has_moved = std::exchange(seen.log_start, start) < start;
  if (std::string broken = CheckLogStart(node, replica, has_moved); !broken.empty()) return broken;
  const Offset high_watermark = replica.high_watermark();
  if (high_watermark < start) return "high watermark is less than the log start " + ToString(start);
  if (high_watermark == seen.high_watermark) return "";
  if (high_watermark < seen.high_watermark) {
    return "high watermark fell from " + ToString(seen.high_watermark) + " to " +
           ToString(high_watermark);
  }
  if (high_watermark > end) return "high watermark is greater than the log end";
  seen.high_watermark = high_watermark;
  return Verify(node, replica, seen);
}

std::string DataInvariants::CheckLogStart(int node, const broker::Replica& replica,
                                          bool has_moved) {
  const PartitionTier& tier = replica.metadata().tier;
  const Offset start = replica.log().log_start();
  Offset& uploaded = uploaded_below_[replica.id()];
  if (!tier.pointer.is_backup()) uploaded = std::max(uploaded, tier.end());
  // A former leader may not know yet that the topic is tiered. It then applies the retention, and
  // tells clients that the records are deleted, although its successor has uploaded them.
  const bool has_expired = has_moved && replica.trimmer().reason() == DeletionReason::kRetention;
  const bool is_uploaded = start <= uploaded && !has_expired;
  if (has_moved && is_uploaded) ++counters_.given_up;
  const Offset deleted = std::max(tier.start(), is_uploaded ? Offset(0) : start);
  Offset& deleted_below = deleted_below_[replica.id()];
  deleted_below = std::max(deleted_below, deleted);
  if (deleted == Offset(0) || !plane_.ImageOf(node).bucket().is_set()) return "";
  // A replica that has just been opened does not have its settings yet.
  const Topic* topic = plane_.ImageOf(node).FindTopicIncludingDeleted(replica.id().topic);
  if (topic == nullptr || topic->own_configs.contains("retention.bytes")) return "";
  return "records below " + ToString(deleted) +
         " are deleted before their upload; the tier ends at " + ToString(uploaded);
}

std::string DataInvariants::Verify(int node, const broker::Replica& replica, Seen& seen) {
  // Unchecked records may have been deleted by retention, or skipped when the follower was rebuilt.
  seen.verified = std::max(seen.verified, replica.log().log_start());
  while (seen.verified < seen.high_watermark) {
    const auto read = replica.log().Read(seen.verified, size_t{1} << 20, seen.high_watermark);
    if (!read.ok() && damaged_.contains({node, replica.id()})) {
      seen.verified = seen.high_watermark;
      return "";
    }
    if (!read.ok()) return "cannot be read: " + Describe(read.status());
    if (read->batches.empty()) break;  // The high watermark is within a batch.
    const auto run = CheckBatchRun(read->batches);
    if (!run.ok()) return Describe(run.status());
    for (const PlacedBatch& placed : *run) {
      const BatchHeader& header = placed.header;
      // The log may start within a batch, and compaction may have merged checked batches with
      // later ones.
      const bool may_begin_earlier =
          header.count == 0 || seen.verified == replica.log().log_start();
      if (header.base_offset > seen.verified ||
          (header.base_offset < seen.verified && !may_begin_earlier)) {
        return "a gap at " + ToString(seen.verified);
      }
      const Buffer batch =
          read->batches.Sub(placed.position, static_cast<size_t>(header.size_bytes()));
      std::string broken = VerifyBatch(replica.id(), header, batch, seen);
      if (!broken.empty()) return broken;
      seen.verified = header.next_offset();
    }
  }
  return "";
}

std::string DataInvariants::VerifyBatch(const PartitionId& id, const BatchHeader& header,
                                        const Buffer& batch, Seen& seen) {
  std::map<Offset, Committed>& history = history_[id];
  const auto compacted = compacted_.find(id);
  const auto known = history.find(header.base_offset);
  const bool has_lost_bit =
      known != history.end() && known->second.is_transactional && !header.is_transactional();
  const bool is_new_copy = linked_.contains(id.topic) && !IsCommitted(id, header.base_offset);
  if (compacted != compacted_.end() && !is_new_copy &&
      (header.count <= header.last_offset_delta || has_lost_bit)) {
    seen.has_compacted_batches = true;
    if (known != history.end()) {
      const Committed& last = std::prev(history.upper_bound(header.last_offset()))->second;
      if (last.next == header.next_offset() && last.epoch == header.leader_epoch &&
          known->second.epoch == header.leader_epoch) {
        return "";
      }
    }
    return "a compacted batch does not match the committed ones at " + ToString(header.base_offset);
  }
  if (known == history.end()) {
    if (!history.empty() && history.rbegin()->second.next != header.base_offset) {
      return "committed batches are not consecutive at " + ToString(header.base_offset);
    }
    history[header.base_offset] = {header.crc, header.leader_epoch, header.next_offset(),
                                   header.is_transactional()};
    ++counters_.batches_committed;
    if (batch_observer_) batch_observer_(id, header, batch);
    if (compacted == compacted_.end()) return "";
    return compacted->second.Add(batch, plane_.scheduler().now());
  }
  if (known->second.crc != header.crc || known->second.epoch != header.leader_epoch ||
      known->second.next != header.next_offset()) {
    return "two histories: another batch was committed at " + ToString(header.base_offset);
  }
  ++counters_.batches_compared;
  return "";
}

void DataInvariants::ObserveCompacted(const broker::Replica& replica, Seen& seen) {
  const log::PartitionLog& log = replica.log();
  // A wall clock that jumps forward shortens the time for which tombstones stay.
  const Duration retention =
      plane_.has_stepped_clocks() ? Duration() : replica.config().compaction->delete_retention;
  compacted_[replica.id()].Observe(log.log_start(), retention);
  if (std::exchange(seen.resets, log.resets()) == log.resets()) return;
  if (log.log_start() < seen.log_end) ++counters_.copied_again;
  seen.high_watermark = seen.verified = seen.log_start = seen.log_end = log.log_start();
}

std::string DataInvariants::CheckCompacted(int node, const broker::Replica& replica, Seen& seen) {
  if (!replica.config().compaction || damaged_.contains({node, replica.id()})) return "";
  const log::PartitionLog& log = replica.log();
  const bool is_first_check = seen.segments == 0;
  const bool has_fewer = log.segment_count() < std::exchange(seen.segments, log.segment_count());
  if (!has_fewer && !seen.has_compacted_batches && seen.compaction == log.compaction()) return "";
  if (!is_first_check && log.compaction().clean_end > seen.compaction.clean_end) {
    const bool is_offsets = replica.identity().topic == kConsumerOffsetsTopic;
    ++(is_offsets ? counters_.offsets_compactions : counters_.compactions);
  }
  seen.compaction = log.compaction();
  seen.has_compacted_batches = false;
  return compacted_.at(replica.id()).Check(log, seen.verified, plane_.scheduler().now());
}

bool DataInvariants::IsCommitted(const PartitionId& id, Offset offset) const {
  const auto history = history_.find(id);
  if (history == history_.end()) return false;
  const auto next = history->second.upper_bound(offset);
  return next != history->second.begin() && std::prev(next)->second.next > offset;
}

Offset DataInvariants::DeletedBelow(const PartitionId& id) const {
  const auto found = deleted_below_.find(id);
  return found == deleted_below_.end() ? Offset(0) : found->second;
}

std::string DataInvariants::Acknowledged(const PartitionId& id, const std::string& topic,
                                         Offset offset, size_t synced_copies) {
  ++counters_.acknowledged;
  if (!IsCommitted(id, offset)) {
    return "acknowledged at " + ToString(offset) + " but not committed on any replica";
  }
  // A broker that finds a log missing at its start creates it under the unique name.
  const auto holds = [&](DurableLogs& logs) {
    return logs.Holds(id, log::PartitionDirectoryName(topic, id.index), offset) ||
           logs.Holds(id,
                      log::PartitionDirectoryName(log::UniqueTopicName(topic, id.topic), id.index),
                      offset);
  };
  size_t synced = 0;
  std::string holders;
  for (auto& [node, disks] : durable_) {
    if (std::ranges::none_of(disks, holds)) continue;
    ++synced;
    holders += " broker-" + std::to_string(node);
  }
  if (synced_copies > 0 && once_damaged_.contains(id)) --synced_copies;
  if (synced >= synced_copies) return "";
  return "acknowledged at " + ToString(offset) + " with " + std::to_string(synced) +
         " synced copies:" + holders;
}

}  // namespace conclave::cluster_sim
