#include "broker/server/group_lag.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "broker/partition/replica.h"
#include "broker/server/topic_lag.h"
#include "common/rpc/client.h"
#include "common/rpc/fetch_methods.h"

namespace conclave::broker {
namespace {

constexpr Duration kTimeout = Duration::Seconds(2);
// Each timestamp costs its leader the read of one batch. The lagging series of a scrape share this
// number of reads, but each series gets at least one.
constexpr size_t kTimestampReads = 1000;
constexpr char kOther[] = "(other)";

constexpr Metric kMembers{"conclave_group_members", MetricType::kGauge,
                          "The number of members of a consumer group, by group."};
constexpr Metric kLag{"conclave_group_lag_records", MetricType::kGauge,
                      "The number of records after the committed offsets of a consumer group, by "
                      "group and topic. Partitions without a committed offset do not count."};
constexpr Metric kLagSeconds{"conclave_group_lag_seconds", MetricType::kGauge,
                             "The age of the oldest batch that a consumer group has to read next, "
                             "in seconds, by group and topic. 0 if the group has read everything."};
constexpr Metric kDeleted{"conclave_group_unread_deleted_records", MetricType::kGauge,
                          "The number of records after the committed offsets of a consumer group "
                          "that have already been deleted, by group and topic."};
constexpr Metric kLastCommit{
    "conclave_group_last_commit_timestamp_seconds", MetricType::kGauge,
    "The time of the last commit of a consumer group, in seconds since 1970, by group."};

constexpr const Metric* kAll[] = {&kMembers, &kLag, &kLagSeconds, &kDeleted, &kLastCommit};

// Collects the high watermarks of all partitions with committed offsets, then the timestamps of the
// first unread batches, and adds the metrics.
class GroupSurvey : public std::enable_shared_from_this<GroupSurvey> {
 public:
  GroupSurvey(const ReplicaSet& replicas, Transport& transport, Executor& executor,
              MetricSamples& samples, std::function<void()> done)
      : replicas_(replicas),
        transport_(transport),
        executor_(executor),
        samples_(samples),
        done_(std::move(done)) {}

  void Run(const std::vector<const group::GroupImage*>& images) {
    for (const group::GroupImage* image : images) {
      for (const auto& [name, group] : image->groups()) Add(name, group);
    }
    AskLeaders(RangeQueries(), [this] {
      AddGroups();
      AskLeaders(TimestampQueries(), [this] {
        AddLags();
        done_();
      });
    });
  }

 private:
  // The committed records that exist: from the log start offset to the high watermark.
  struct Range {
    Offset start;
    Offset end;
  };
  struct GroupState {
    double members = 0;
    WallTime last_commit;
    std::map<PartitionId, Offset> committed;
  };
  // The requests by the address of the leader.
  using Requests = std::map<std::string, v1::ListOffsetsRequest>;

  void Add(const std::string& name, const group::Group& group) {
    GroupState& state = groups_[name];
    state.members = static_cast<double>(group.members.size());
    for (const auto& [id, offset] : group.offsets) {
      state.committed[id] = offset.offset;
      state.last_commit = std::max(state.last_commit, offset.committed_at);
      ranges_.emplace(id, std::nullopt);
    }
  }

  // Does nothing if the partition has no leader.
  void AddQuery(const PartitionId& id, v1::OffsetSpec spec, Offset offset,
                Requests& requests) const {
    const MetadataImage& image = replicas_.image();
    const Partition* partition = image.FindPartition(id);
    const Broker* leader = partition == nullptr ? nullptr : image.FindBroker(partition->leader);
    if (leader == nullptr) return;
    v1::ListOffsetsPartition& asked = *requests[leader->endpoint].add_partitions();
    asked.set_topic_id(id.topic.ToBytes());
    asked.set_partition(id.index.value());
    asked.set_spec(spec);
    asked.set_offset(offset.value());
  }

  // Fills in the partitions that this broker leads. Returns a request for each other leader.
  Requests RangeQueries() {
    Requests requests;
    for (auto& [id, range] : ranges_) {
      const Replica* replica = replicas_.Find(id);
      if (replica != nullptr && replica->leader() != nullptr) {
        range = Range{replica->log().log_start(), replica->high_watermark()};
      } else {
        AddQuery(id, v1::OFFSET_SPEC_LATEST, Offset(), requests);
      }
    }
    return requests;
  }

  // This broker gets a request, too, because its fetch service lets other work run between reads.
  Requests TimestampQueries() {
    size_t lagging = 0;
    for (const auto& [labels, lag] : lags_) lagging += lag.records() > 0 ? 1 : 0;
    const size_t share = std::max<size_t>(kTimestampReads / std::max<size_t>(lagging, 1), 1);
    std::set<TopicLag::Position> positions;
    for (auto& [labels, lag] : lags_) positions.merge(lag.SelectPositions(share));
    Requests requests;
    for (const auto& [id, offset] : positions)
      AddQuery(id, v1::OFFSET_SPEC_BATCH, offset, requests);
    return requests;
  }

  // Calls `next` after all requests have ended.
  void AskLeaders(const Requests& requests, const std::function<void()>& next) {
    if (requests.empty()) return next();
    open_ = requests.size();
    const MonotonicTime deadline = executor_.clock().Now() + kTimeout;
    for (const auto& [endpoint, request] : requests) {
      CallMethod<v1::ListOffsetsRequest, v1::ListOffsetsResponse>(
          transport_, endpoint, fetch_methods::kListOffsets, request, {.deadline = deadline},
          executor_,
          [self = shared_from_this(), asked = request,
           next](const absl::StatusOr<v1::ListOffsetsResponse>& response) {
            if (response.ok()) self->StoreResults(asked, *response);
            if (--self->open_ == 0) next();
          });
    }
  }

  // The results have the same order as the queries.
  void StoreResults(const v1::ListOffsetsRequest& request,
                    const v1::ListOffsetsResponse& response) {
    if (response.partitions_size() != request.partitions_size()) return;
    for (int i = 0; i < request.partitions_size(); ++i) {
      const v1::ListOffsetsPartition& asked = request.partitions(i);
      const v1::ListOffsetsResult& result = response.partitions(i);
      const auto topic = TopicId::FromBytes(asked.topic_id());
      if (!topic || result.error().code() != v1::NONE) continue;
      const PartitionId id{*topic, PartitionIndex(asked.partition())};
      if (asked.spec() == v1::OFFSET_SPEC_LATEST) {
        ranges_[id] = Range{Offset(result.log_start_offset()), Offset(result.high_watermark())};
      } else if (result.timestamp_ms() >= 0) {
        timestamps_[{id, Offset(asked.offset())}] = WallTime::FromUnixMillis(result.timestamp_ms());
      }
    }
  }

  void AddGroups() {
    size_t count = 0;
    double other_members = 0;
    for (const auto& [name, group] : groups_) {
      const bool has_series = ++count <= kMaxGroupSeries;
      ComputeLags(name, group, has_series);
      if (!has_series) {
        other_members += group.members;
        continue;
      }
      samples_.Add(kMembers, group.members, {{"group", name}});
      if (group.committed.empty()) continue;
      samples_.Add(kLastCommit, static_cast<double>(group.last_commit.unix_millis()) / 1000,
                   {{"group", name}});
    }
    if (count > kMaxGroupSeries) samples_.Add(kMembers, other_members, {{"group", kOther}});
  }

  void ComputeLags(const std::string& name, const GroupState& group, bool has_series) {
    std::set<TopicId> unknown;
    for (const auto& [id, committed] : group.committed) {
      if (!ranges_.at(id)) unknown.insert(id.topic);
    }
    for (const auto& [id, committed] : group.committed) {
      const Topic* topic = replicas_.image().FindTopic(id.topic);
      if (topic == nullptr || unknown.contains(id.topic)) continue;
      TopicLag& lag = has_series ? lags_[{name, topic->name}] : lags_[{kOther, kOther}];
      const Range& range = *ranges_.at(id);
      lag.Add(id, committed, range.start, range.end);
    }
  }

  void AddLags() {
    for (const auto& [names, lag] : lags_) {
      const MetricSamples::Labels labels{{"group", names.first}, {"topic", names.second}};
      samples_.Add(kLag, static_cast<double>(lag.records()), labels);
      samples_.Add(kDeleted, static_cast<double>(lag.deleted_records()), labels);
      if (const auto seconds = lag.Seconds(timestamps_, executor_.clock().WallNow())) {
        samples_.Add(kLagSeconds, *seconds, labels);
      }
    }
  }

  const ReplicaSet& replicas_;
  Transport& transport_;
  Executor& executor_;
  MetricSamples& samples_;
  const std::function<void()> done_;
  std::map<std::string, GroupState> groups_;
  // The records of each partition; nullopt if the leader has not answered yet.
  std::map<PartitionId, std::optional<Range>> ranges_;
  // The lags by group and topic.
  std::map<std::pair<std::string, std::string>, TopicLag> lags_;
  TopicLag::Timestamps timestamps_;
  size_t open_ = 0;
};

}  // namespace

void AddGroupMetrics(const std::vector<const group::GroupImage*>& images,
                     const ReplicaSet& replicas, Transport& transport, Executor& executor,
                     MetricSamples& samples, std::function<void()> done) {
  std::make_shared<GroupSurvey>(replicas, transport, executor, samples, std::move(done))
      ->Run(images);
}

std::span<const Metric* const> GroupMetrics() { return kAll; }

}  // namespace conclave::broker
