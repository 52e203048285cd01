#include "client/consumer/assigned_partitions.h"

#include <glog/logging.h>

#include <set>
#include <string>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"

namespace conclave::client {

void AssignedPartitions::Assign(const std::vector<Assignment>& partitions) {
  std::map<TopicPartition, AssignedPartition> assigned;
  for (const Assignment& assignment : partitions) {
    if (assigned.contains(assignment.partition)) continue;
    const auto before = partitions_.find(assignment.partition);
    AssignedPartition& partition = assigned[assignment.partition];
    if (before != partitions_.end()) {
      partition = std::move(before->second);
    } else {
      partition.start = assignment.start;
      Invalidate(partition);
    }
    context_.metadata.Watch(assignment.partition.topic);
  }
  std::set<std::string> topics;
  for (const auto& [name, partition] : assigned) topics.insert(name.topic);
  for (const auto& [name, partition] : partitions_) {
    if (topics.count(name.topic) == 0) context_.metadata.Unwatch(name.topic);
  }
  partitions_ = std::move(assigned);
  context_.wake();
}

bool AssignedPartitions::Seek(const TopicPartition& name, StartAt start) {
  AssignedPartition* partition = Find(name);
  if (partition == nullptr) return false;
  const bool paused = partition->paused;
  const ReplicaChoice replica = partition->replica;
  *partition = AssignedPartition();
  partition->replica = replica;
  partition->start = start;
  partition->paused = paused;
  Invalidate(*partition);
  context_.wake();
  return true;
}

AssignedPartition* AssignedPartitions::Find(const TopicPartition& name) {
  const auto found = partitions_.find(name);
  return found == partitions_.end() ? nullptr : &found->second;
}

const AssignedPartition* AssignedPartitions::Find(const TopicPartition& name) const {
  const auto found = partitions_.find(name);
  return found == partitions_.end() ? nullptr : &found->second;
}

AssignedPartition* AssignedPartitions::FindCurrent(const TopicPartition& name,
                                                   uint64_t generation) {
  AssignedPartition* partition = Find(name);
  return partition != nullptr && partition->generation == generation ? partition : nullptr;
}

void AssignedPartitions::SetPosition(AssignedPartition& partition, Offset position,
                                     LeaderEpoch epoch) {
  partition.buffer.Reset(position);
  partition.epoch = epoch < LeaderEpoch(0) ? std::nullopt : std::optional(epoch);
  partition.checking = false;
  partition.state = AssignedPartition::State::kFetching;
  Invalidate(partition);
  context_.wake();
}

void AssignedPartitions::Reset(const TopicPartition& name, AssignedPartition& partition,
                               const absl::Status& why) {
  VLOG(1) << ToString(name) << " lost its position: " << Describe(why);
  partition.reset_from = partition.state == AssignedPartition::State::kFetching
                             ? partition.buffer.position()
                             : Offset(-1);
  partition.reset_reason = why;
  partition.resetting = true;
  partition.state = AssignedPartition::State::kNeedsPosition;
  partition.buffer.Reset(Offset(0));
  partition.epoch.reset();
  partition.checking = false;
  Invalidate(partition);
}

void AssignedPartitions::Fail(const TopicPartition& name, AssignedPartition& partition,
                              absl::Status why) {
  LOG(INFO) << "the consumer stopped reading " << ToString(name) << ": " << Describe(why);
  partition.state = AssignedPartition::State::kFailed;
  partition.failure = std::move(why);
  Invalidate(partition);
  context_.wake();
}

void AssignedPartitions::Deny(AssignedPartition& partition, const absl::Status& denial) {
  partition.denial = denial;
  partition.not_before = context_.Now() + kDenialPause;
}

void AssignedPartitions::HandleError(const TopicPartition& name, AssignedPartition& partition,
                                     const absl::Status& status) {
  VLOG(1) << ToString(name) << " at " << partition.buffer.fetch_offset() << ": "
          << Describe(status);
  const v1::ErrorCode code = ErrorCodeOf(status);
  // The new generation makes the consumer fetch the partition again, on a new stream.
  Invalidate(partition);
  if (IsDenial(status)) return Deny(partition, status);
  if (code == v1::OFFSET_OUT_OF_RANGE) {
    // Records that were fetched before the error are valid, and are returned first.
    if (partition.buffer.empty()) return Reset(name, partition, status);
    partition.not_before = context_.Now() + partition.pause.Next(context_.random);
    return;
  }
  if (context_.metadata.Learn(name, ErrorFromStatus(status).hint())) return;
  context_.metadata.Refresh();
  const MonotonicTime now = context_.Now();
  partition.not_before = now + partition.pause.Next(context_.random);
  // A storage error ends when another replica becomes leader. If the leader is the only replica,
  // the error persists and the user must see it.
  if (IsRetriable(code) && code != v1::STORAGE_ERROR) return partition.refused_since.reset();
  if (!partition.refused_since) partition.refused_since = now;
  // Records that were fetched before the error are valid, and are returned first.
  if (now >= *partition.refused_since + context_.options.final_error_timeout &&
      partition.buffer.empty()) {
    if (!IsRetriable(code)) return Fail(name, partition, status);
    // Poll() returns the error, but the disk or the bucket may still recover.
    partition.failure = status;
    partition.refused_since.reset();
    return context_.wake();
  }
  LOG(WARNING) << "the consumer retries " << ToString(name)
               << " after the error: " << Describe(status);
  context_.Report(
      {ConsumerEvent::Kind::kTrouble, name, partition.buffer.fetch_offset(), Offset(-1), status});
}

absl::Status AssignedPartitions::TakeError() {
  for (auto& [name, partition] : partitions_) {
    if (partition.failure) return *std::exchange(partition.failure, std::nullopt);
  }
  absl::Status denial;
  std::string topic;
  for (auto& [name, partition] : partitions_) {
    if (partition.denial.ok()) continue;
    if (denial.ok()) {
      denial = partition.denial;
      topic = name.topic;
    }
    if (name.topic == topic || partition.denial == denial) partition.denial = absl::OkStatus();
  }
  return denial;
}

}  // namespace conclave::client
