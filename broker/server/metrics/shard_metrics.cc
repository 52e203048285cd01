#include "broker/server/metrics/shard_metrics.h"

#include <memory>
#include <utility>
#include <vector>

#include "broker/server/metrics/broker_metrics.h"
#include "broker/server/metrics/bucket_metrics.h"
#include "broker/server/metrics/directory_metrics.h"
#include "broker/server/metrics/group_lag.h"
#include "broker/server/metrics/link_metrics.h"
#include "broker/server/metrics/partition_metrics.h"
#include "broker/server/metrics/share_metrics.h"
#include "broker/server/metrics/transaction_metrics.h"
#include "broker/server/shards/shard_survey.h"
#include "common/base/executor/future_group.h"

namespace conclave::broker {
namespace {

// Computing the lag of groups may take four seconds.
constexpr Duration kShardMetricsTimeout = Duration::Seconds(5);

// Both kinds of groups wait for the leaders of their partitions, so they ask at the same time.
void AddMetricsOfAllGroups(Shard& shard, Transport& transport, size_t shards,
                           MetricSamples& samples, std::function<void()> done) {
  FutureGroup<bool> surveys;
  AddGroupMetrics(shard.groups().Images(), shard.replicas(), transport, shard.executor(), shards,
                  samples, [ended = surveys.Add()] { ended(true); });
  const size_t limit = kMaxGroupSeries / shards;
  shard.groups().share_monitor().SurveyAll(
      limit, [limit, &samples, ended = surveys.Add()](const std::vector<ShareStatus>& statuses) {
        AddShareMetrics(statuses, limit, samples);
        ended(true);
      });
  surveys.All().Then([done = std::move(done)](const auto&) { done(); });
}

}  // namespace

struct ShardMetrics::Sums {
  // The size of the logs, by the index of their directory.
  std::map<int, double> log_bytes;
};

ShardMetrics::ShardMetrics(ShardSet& shards, Transport& transport)
    : shards_(shards), transport_(transport), series_(kMaxTopicSeries) {}

void ShardMetrics::Add(MetricSamples& samples, std::function<void()> done) {
  const auto sums = std::make_shared<Sums>();
  const auto ask = [this, &samples, sums](DataDirectoryManager::Member& member, int directory,
                                          const ReportFinding& report) {
    Shard& shard = *member.shard;
    const auto part = std::make_shared<ShardSamples>();
    const auto add = [this, &samples, sums, part, directory, number = shard.number()] {
      samples.Merge(part->samples);
      for (const auto& [topic, values] : part->topics)
        sums->log_bytes[directory] += values.log_bytes;
      topics_of_shards_[number] = std::move(part->topics);
    };
    AddTransactionMetrics(shard, part->samples);
    AddRecompressionMetrics(shard.recompressions().counters(), part->samples);
    AddRackMetrics(shard.fetches().selector(), part->samples);
    if (shard.replicas().image().bucket().is_set())
      AddUploadMetrics(shard.tiers().Report(), part->samples);
    AddLinkMetrics(shard.replicas().image().links(), shard.links().Report(), part->samples);
    AddMetricsOfAllGroups(shard, transport_, shards_.shards().size(), part->samples,
                          [&shard, part, report, add] {
                            AddShardMetrics(shard.replicas(), shard.executor(), *part,
                                            [report, add] { report(add); });
                          });
  };
  SurveyShards(shards_, kShardMetricsTimeout, ask, [this, &samples, sums, done = std::move(done)] {
    Finish(*sums, samples);
    done();
  });
}

void ShardMetrics::Finish(const Sums& sums, MetricSamples& samples) {
  TopicMetricsLimiter::ByTopic topics;
  for (const auto& [shard, of_shard] : topics_of_shards_) {
    for (const auto& [topic, values] : of_shard) {
      TopicMetricsLimiter::Values& sum = topics[topic];
      sum.log_bytes += values.log_bytes;
      sum.received_bytes += values.received_bytes;
      sum.received_records += values.received_records;
      sum.sent_bytes += values.sent_bytes;
    }
  }
  AddTopicMetrics(series_.Update(std::move(topics)), samples);
  AddUnreachableLeaders(shards_.UnreachableLeaders().size(), samples);
  std::vector<v1::DirectoryDescription> directories;
  for (const DataDirectoryManager& directory : shards_.directories())
    directories.push_back(directory.Describe());
  for (const auto& [index, bytes] : sums.log_bytes)
    directories[static_cast<size_t>(index)].set_log_bytes(static_cast<uint64_t>(bytes));
  AddDirectoryMetrics(directories, samples);
}

void ShardMetrics::AddPartitions(const std::string& topic, MetricSamples& samples,
                                 std::function<void()> done) {
  SurveyShards(
      shards_, kShardMetricsTimeout,
      [topic, &samples](DataDirectoryManager::Member& member, int, const ReportFinding& report) {
        const auto part = std::make_shared<MetricSamples>();
        AddPartitionMetrics(
            member.shard->replicas(), topic, member.shard->executor(), *part,
            [&samples, part, report] { report([&samples, part] { samples.Merge(*part); }); });
      },
      std::move(done));
}

}  // namespace conclave::broker
