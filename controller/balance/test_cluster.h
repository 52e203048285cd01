#ifndef CONCLAVE_CONTROLLER_BALANCE_TEST_CLUSTER_H_
#define CONCLAVE_CONTROLLER_BALANCE_TEST_CLUSTER_H_

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "common/data/metadata/testing.h"
#include "controller/balance/planner.h"

namespace conclave::controller {

inline constexpr uint64_t kGiB = uint64_t{1} << 30;

// The metadata of a cluster with one topic, and what its brokers report. Moves end at once.
class TestCluster {
 public:
  static DirectoryId Disk(int broker, uint64_t number = 0) {
    return metadata_testing::DirectoryOf(BrokerId(broker), number);
  }
  static PartitionId IdOf(size_t index) {
    return {metadata_testing::TopicNumber(1), PartitionIndex(static_cast<int32_t>(index))};
  }

  TestCluster() {
    metadata.topics.Edit().emplace(IdOf(0).topic, Topic{IdOf(0).topic, "t", {}, {}});
  }

  void AddBroker(int id, const std::string& rack = "", uint64_t disks = 1,
                 uint64_t capacity = 100'000 * kGiB) {
    Broker& broker = metadata.brokers[BrokerId(id)];
    broker.id = BrokerId(id);
    broker.rack = rack;
    broker.fenced = false;
    for (uint64_t disk = 0; disk < disks; ++disk) {
      broker.directories.push_back({Disk(id, disk), "/disk" + std::to_string(disk)});
      capacities[Disk(id, disk)] = capacity;
    }
  }

  // Adds `count` partitions, with replicas in the first data directory of each of `brokers`.
  void AddPartitions(int count, const std::vector<int>& brokers, uint64_t bytes = kGiB,
                     uint64_t bytes_per_second = 0) {
    for (int i = 0; i < count; ++i) {
      partitions().push_back(metadata_testing::PartitionOn(brokers));
      sizes.push_back(bytes);
      rates.push_back(bytes_per_second);
    }
  }

  CopyOnWriteVector<Partition>& partitions() {
    return metadata.topics.Edit().begin()->second.Edit().partitions;
  }

  // Takes a broker out of all ISRs. It counts as gone if `is_gone` is true.
  void Stop(int id, bool is_gone) {
    const BrokerId broker(id);
    metadata.brokers.at(broker).fenced = true;
    absences.away.insert(broker);
    if (is_gone) absences.gone.insert(broker);
    for (size_t i = 0; i < partitions().size(); ++i) {
      Partition& partition = partitions().Edit(i);
      std::erase(partition.isr, broker);
      if (partition.leader == broker)
        partition.leader = partition.isr.empty() ? kNoBroker : partition.isr.front();
    }
  }

  void Decommission(int id, DirectoryId directory = {}) {
    metadata.balance.Edit().decommissions.push_back({BrokerId(id), directory});
  }

  // Returns the answers of the active brokers after they have run for `seconds`.
  BrokerAnswers Answers(uint64_t seconds = 0) {
    BrokerAnswers answers;
    std::map<DirectoryId, uint64_t> used = BytesByDisk();
    for (const auto& [id, broker] : metadata.brokers) {
      if (broker.fenced) continue;
      v1::DescribeBrokerResponse answer;
      answer.set_broker_id(id.value());
      for (const BrokerDirectory& directory : broker.directories) {
        v1::DirectoryDescription& described = *answer.add_directories();
        const uint64_t capacity = capacities.at(directory.id);
        described.set_id(directory.id.ToBytes());
        described.set_state(v1::DIRECTORY_STATE_ONLINE);
        described.set_total_bytes(capacity);
        described.set_free_bytes(capacity - std::min(capacity, used[directory.id]));
      }
      answers[id] = std::move(answer);
    }
    for (size_t index = 0; index < sizes.size(); ++index) DescribeLogs(index, seconds, answers);
    return answers;
  }

  LoadTracker Loads() {
    constexpr int64_t kLongerThanTheAverage = 100'000;
    LoadTracker loads;
    loads.Update(metadata, Answers(), MonotonicTime());
    if (std::ranges::any_of(rates, [](uint64_t rate) { return rate > 0; }))
      loads.Update(metadata, Answers(kLongerThanTheAverage),
                   MonotonicTime() + Duration::Seconds(kLongerThanTheAverage));
    return loads;
  }

  BalancePlan Plan() { return PlanBalance(metadata, Loads(), absences, config); }

  void Apply(const PlannedMove& move) {
    Partition& partition = partitions().Edit(static_cast<size_t>(move.id.index.value()));
    partition.replicas = move.target;
    partition.isr.clear();
    for (const PartitionReplica& replica : move.target) {
      if (!metadata.brokers.at(replica.broker).fenced) partition.isr.push_back(replica.broker);
    }
    partition.leader = partition.isr.front();
    copied += move.bytes * move.copies.size();
  }

  // Applies plans until one is empty. Returns false if the plans do not converge.
  bool Settle() {
    for (int round = 0; round < 12; ++round) {
      const BalancePlan plan = Plan();
      if (plan.moves.empty()) return true;
      for (const PlannedMove& move : plan.moves) Apply(move);
    }
    return false;
  }

  std::map<DirectoryId, uint64_t> BytesByDisk() {
    std::map<DirectoryId, uint64_t> bytes;
    for (size_t index = 0; index < sizes.size(); ++index) {
      for (const PartitionReplica& replica : partitions()[index].replicas)
        bytes[replica.directory] += sizes[index];
    }
    return bytes;
  }

  // Returns, for each broker, the sum of the per-partition `values` over its replicas. With
  // `only_leaders`, only preferred leaders count.
  std::map<int, uint64_t> SumByBroker(const std::vector<uint64_t>& values,
                                      bool only_leaders = false) {
    std::map<int, uint64_t> sums;
    for (const auto& [id, broker] : metadata.brokers) sums[id.value()] = 0;
    for (size_t index = 0; index < values.size(); ++index) {
      for (const PartitionReplica& replica : partitions()[index].replicas) {
        sums[replica.broker.value()] += values[index];
        if (only_leaders) break;
      }
    }
    return sums;
  }
  std::map<int, uint64_t> Replicas() { return SumByBroker(std::vector<uint64_t>(sizes.size(), 1)); }
  std::map<int, uint64_t> Leaders() {
    return SumByBroker(std::vector<uint64_t>(sizes.size(), 1), true);
  }

  // Returns the first cause that blocks moves with this reason; empty if there is none.
  std::string WhyBlocked(v1::MoveReason reason) {
    for (const v1::BlockedMoves& blocked : Plan().obstacles.Describe(metadata, config)) {
      if (blocked.reason() == reason) return blocked.cause();
    }
    return "";
  }

  MetadataContents metadata;
  Absences absences;
  BalanceConfig config;
  std::map<DirectoryId, uint64_t> capacities;
  // The bytes and the bytes per second of each partition.
  std::vector<uint64_t> sizes;
  std::vector<uint64_t> rates;
  // The bytes that all applied moves have copied.
  uint64_t copied = 0;

 private:
  void DescribeLogs(size_t index, uint64_t seconds, BrokerAnswers& answers) {
    const Partition& partition = partitions()[index];
    for (const PartitionReplica& replica : partition.replicas) {
      const auto answer = answers.find(replica.broker);
      if (answer == answers.end() || partition.IsBeingAdded(replica.broker)) continue;
      const Broker& broker = metadata.brokers.at(replica.broker);
      v1::LogDescription& log = *answer->second->add_logs();
      log.set_topic_id(IdOf(index).topic.ToBytes());
      log.set_partition(static_cast<int32_t>(index));
      log.set_directory(static_cast<int32_t>(broker.FindDirectory(replica.directory) -
                                             broker.directories.data()));
      log.set_leader(partition.leader == replica.broker);
      log.set_size_bytes(sizes[index]);
      log.set_appended_bytes(rates[index] * seconds);
    }
  }
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_TEST_CLUSTER_H_
