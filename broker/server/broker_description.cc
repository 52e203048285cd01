#include "broker/server/broker_description.h"

#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "broker/partition/replica/replica.h"
#include "broker/server/shards/shard_survey.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/metrics/duration_histogram.h"
#include "common/data/config/cluster_settings.h"

namespace conclave::broker {

namespace {

constexpr int kMaxTransactionsOfShard = 5;

void AddTraffic(ReplicaManager& replicas, v1::DescribeBrokerResponse& response) {
  for (const auto& [topic, traffic] : replicas.traffic().All()) {
    v1::TrafficCounters& counters = *response.add_traffic();
    counters.set_topic(topic);
    counters.set_received_bytes(traffic->received_bytes);
    counters.set_received_records(traffic->received_records);
    counters.set_sent_bytes(traffic->sent_bytes);
  }
}

void AddFollowerFailures(const ReplicaManager& replicas, v1::DescribeBrokerResponse& response) {
  for (const auto& [id, why] : replicas.receiver().Failures()) {
    v1::FollowerFailure& failure = *response.add_follower_failures();
    failure.set_topic_id(id.topic.ToBytes());
    failure.set_partition(id.index.value());
    failure.set_error(ToValidUtf8(std::string(why.message())));
  }
}

v1::DescribeBrokerResponse DescribeShard(Shard& shard, int directory,
                                         const v1::DescribeBrokerRequest& request) {
  const ReplicaManager& replicas = shard.replicas();
  const MonotonicTime now = shard.executor().clock().Now();
  v1::DescribeBrokerResponse response;
  for (const v1::OpenTransaction& open : shard.transactions().OpenTransactions()) {
    const int listed = response.transactions_size();
    if (listed == 0 || (listed < kMaxTransactionsOfShard && !open.delay().empty()))
      *response.add_transactions() = open;
  }
  for (const auto& [leader, why] : replicas.receiver().UnreachableLeaders()) {
    v1::UnreachableLeader& unreachable = *response.add_unreachable_leaders();
    unreachable.set_broker_id(leader.value());
    unreachable.set_error(std::string(why.message()));
  }
  AddFollowerFailures(replicas, response);
  for (const auto& [id, failure] : replicas.compactor().failures()) {
    const Replica* replica = replicas.Find(id);
    if (replica == nullptr) continue;
    v1::CompactionFailure& described = *response.add_compaction_failures();
    described.set_topic(replica->topic());
    described.set_partition(id.index.value());
    described.set_error(std::string(failure.error.message()));
    described.set_failing_for_ms((now - failure.since).milliseconds());
  }
  response.set_partition_with_too_many_producers(replicas.producer_expiry().crowded_partition());
  if (replicas.image().bucket().is_set())
    *response.mutable_bucket()->add_uploads() = shard.tiers().Report();
  for (auto& report : shard.links().Report()) *response.add_links() = std::move(report);
  for (const auto& finding : shard.groups().share_monitor().findings())
    *response.add_share_findings() = finding;
  if (request.with_traffic()) AddTraffic(shard.replicas(), response);
  if (!request.with_logs()) return response;
  replicas.partitions().ForEachReplica([&](const Replica& replica) {
    v1::LogDescription& log = *response.add_logs();
    log.set_topic_id(replica.id().topic.ToBytes());
    log.set_partition(replica.id().index.value());
    log.set_directory(directory);
    log.set_appended_bytes(replica.traffic().appended_bytes);
    log.set_sent_bytes(replica.traffic().sent_bytes);
    log.set_is_future(replica.metadata().is_future);
    log.set_size_bytes(replica.log().size_bytes());
    log.set_log_start_offset(replica.reader().start().value());
    log.set_high_watermark(replica.high_watermark().value());
    log.set_log_end_offset(replica.reader().end().value());
    log.set_leader(replica.leader() != nullptr && replicas.lease().Holds(replica));
  });
  return response;
}

void AddDirectories(ShardSet& shards, const std::vector<int>& answers, bool with_stray_logs,
                    v1::DescribeBrokerResponse& response) {
  for (DataDirectoryManager& directory : shards.directories()) {
    const int answered = answers[static_cast<size_t>(response.directories_size())];
    v1::DirectoryDescription& described = *response.add_directories() = directory.Describe();
    if (with_stray_logs && directory.stray_logs() != nullptr)
      directory.stray_logs()->AddList(described);
    if (!directory.failure().ok() || answered == directory.shard_count()) continue;
    described.set_state(v1::DIRECTORY_STATE_HANGS);
    described.set_problem("a thread of the directory does not answer");
  }
  for (const v1::LogDescription& log : response.logs()) {
    v1::DirectoryDescription& described = *response.mutable_directories(log.directory());
    described.set_logs(described.logs() + 1);
    described.set_log_bytes(described.log_bytes() + log.size_bytes());
  }
}

}  // namespace

void DescribeBroker(ShardSet& shards, const v1::DescribeBrokerRequest& request,
                    std::function<void(v1::DescribeBrokerResponse)> done) {
  const auto response = std::make_shared<v1::DescribeBrokerResponse>();
  // The number of shards of each directory that have answered.
  const auto answers = std::make_shared<std::vector<int>>(shards.directories().size());
  SurveyShards(
      shards, Duration::Seconds(1),
      [=](DataDirectoryManager::Member& member, int directory, const ReportFinding& report) {
        Shard& shard = *member.shard;
        report([=, &member, condition = shard.CurrentCondition(),
                part = DescribeShard(shard, directory, request)] {
          member.condition = condition;
          response->MergeFrom(part);
          ++(*answers)[static_cast<size_t>(directory)];
        });
      },
      [&shards, response, answers, request, done = std::move(done)] {
        AddDirectories(shards, *answers, request.with_stray_logs(), *response);
        done(std::move(*response));
      });
}

void AddProduceDurations(const std::vector<std::shared_ptr<MethodStatistics>>& statistics,
                         v1::DescribeBrokerResponse& response) {
  constexpr auto& kBounds = DurationHistogram::kBounds;
  v1::DurationCounts& sum = *response.mutable_produce_durations();
  sum.mutable_bounds()->Assign(kBounds.begin(), kBounds.end());
  sum.mutable_counts()->Resize(kBounds.size() + 1, 0);
  for (const std::shared_ptr<MethodStatistics>& method : statistics) {
    const DurationHistogram::Snapshot durations = method->durations();
    sum.set_sum_seconds(sum.sum_seconds() + durations.sum_seconds);
    for (int i = 0; i < sum.counts_size(); ++i)
      sum.set_counts(i, sum.counts(i) + durations.counts[static_cast<size_t>(i)]);
  }
}

void AddConfiguration(const BrokerConfig& config, bool with_settings,
                      v1::DescribeBrokerResponse& response) {
  for (const Endpoint& controller : config.controllers)
    response.add_controllers(ToString(controller));
  if (with_settings && config.settings)
    *response.mutable_settings() = ListSettings(*config.settings);
}

void AddDynamicSettings(const MetadataImage& image, BrokerId self,
                        v1::DescribeBrokerResponse& response) {
  response.mutable_cluster_settings()->insert(image.ClusterConfigs().begin(),
                                              image.ClusterConfigs().end());
  response.mutable_own_settings()->insert(image.ConfigsOf(self).begin(),
                                          image.ConfigsOf(self).end());
  for (const auto& [group, settings] : image.group_configs())
    response.add_groups_with_settings(group);
}

}  // namespace conclave::broker
