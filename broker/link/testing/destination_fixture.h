#ifndef CONCLAVE_BROKER_LINK_TESTING_DESTINATION_FIXTURE_H_
#define CONCLAVE_BROKER_LINK_TESTING_DESTINATION_FIXTURE_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/testing/memory_source.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::link {

// The test plays the destination cluster, which has all three records of topic "t".
class DestinationFixture : public testing::Test, public DestinationCluster {
 protected:
  DestinationFixture() {
    using namespace metadata_testing;
    Replay(BatchOf()
               .Cluster(ClusterId::FromRandom(1, 1))
               .Register(1)
               .Fenced(1, 1, false)
               .Topic(TopicNumber(1), "t")
               .Whole(TopicNumber(1), 0, PartitionOn({1})));
    BatchOf upgrade;
    v1::FeatureLevelRecord& level = *upgrade.Add().mutable_feature_level();
    level.set_feature_level(kCutLevel);
    level.set_required_level(kCutLevel);
    Replay(upgrade);
    BatchOf batch;
    *batch.Add().mutable_link() = MemorySource::Link();
    v1::LinkedTopicRecord& topic = *batch.Add().mutable_linked_topic();
    topic.set_topic_id(TopicNumber(1).ToBytes());
    topic.set_link_id(1);
    Replay(batch);
    source_.values = "abc";
    report_.set_copied_end(3);
    report_.set_agreed_source_epoch(0);
    report_.set_is_replicated(true);
  }
  void Replay(const metadata_testing::BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
  }
  const MetadataImage& image() const override { return image_; }
  Future<absl::StatusOr<v1::UpdateLinkResponse>> Update(v1::UpdateLinkRequest request) override {
    if (request.has_promotion()) promoted_ = request.promotion();
    v1::UpdateLinkResponse response;
    while (response.results_size() < request.topics_size() + request.groups_size())
      response.add_results();
    co_return response;
  }
  Future<MirrorReports> DescribeCopies(uint64_t link, LogStarts) override {
    MirrorReports reports;
    for (const TopicId id : image_.links().TopicsOf(link))
      reports[{id, PartitionIndex(0)}] = report_;
    if (lagging_topic_) reports.at({*lagging_topic_, PartitionIndex(0)}).set_copied_end(1);
    co_return reports;
  }
  Future<absl::StatusOr<v1::FindQuietTimesResponse>> FindQuietTimes(
      v1::FindQuietTimesRequest request) override {
    if (!group_quiet_ms_.ok()) co_return group_quiet_ms_.status();
    v1::FindQuietTimesResponse response;
    response.mutable_quiet_ms()->Resize(request.groups_size(), *group_quiet_ms_);
    co_return response;
  }
  Future<absl::StatusOr<v1::CopyOffsetsResponse>> CopyOffsets(
      v1::CopyOffsetsRequest request) override {
    v1::CopyOffsetsResponse response;
    for (const auto& asked : request.offsets()) {
      const auto old = offsets_.find(request.group());
      const bool is_refused =
          old != offsets_.end() && asked.offset() < old->second && !asked.has_previous();
      if (asked.has_offset() && !is_refused && !has_moved_) {
        offsets_[request.group()] = asked.offset();
        metadata_ = asked.metadata();
      }
      auto& stored = *response.add_offsets();
      stored.set_has_moved(has_moved_);
      if (offsets_.contains(request.group())) stored.set_offset(offsets_.at(request.group()));
    }
    co_return response;
  }

  Future<absl::StatusOr<LocalGroups>> ListGroups(std::set<TopicId> topics) override {
    LocalGroups groups = local_groups_;
    for (auto& [name, group] : groups)
      std::erase_if(group.partitions,
                    [&](const PartitionId& id) { return !topics.contains(id.topic); });
    for (const auto& [name, offset] : offsets_) groups[name];
    co_return groups;
  }

  MemorySource source_;
  MetadataImage image_;
  v1::CopyReport report_;
  // This topic's copy ends at offset 1, whatever `report_` says.
  std::optional<TopicId> lagging_topic_;
  std::optional<v1::UpdateLinkRequest::Promotion> promoted_;
  // The offset that each group has here.
  std::map<std::string, int64_t> offsets_;
  // The groups that the link has not copied.
  LocalGroups local_groups_;
  // The metadata of the offset that was stored last.
  std::string metadata_;
  // For how many milliseconds no group has committed at the source.
  absl::StatusOr<int64_t> group_quiet_ms_ = 0;
  // True if clients have committed the offsets here.
  bool has_moved_ = false;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TESTING_DESTINATION_FIXTURE_H_
