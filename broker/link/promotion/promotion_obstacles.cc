#include "broker/link/promotion/promotion_obstacles.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/bytes/printable.h"
#include "common/base/types/ids.h"
#include "common/data/link/copy_reports.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::link {
namespace {

std::string WhyNotComplete(const SourceEnd& before, const SourceEnd& after,
                           const v1::CopyReport* copy, int64_t quiet_ms) {
  for (const SourceEnd* end : {&before, &after}) {
    if (!end->bounds.ok()) return std::string(end->bounds.status().message());
  }
  if (after.bounds->end != before.bounds->end)
    return "producers still write to the source; stop them";
  if (after.bounds->stable_end < after.bounds->end)
    return absl::StrCat("the source has an open transaction at offset ",
                        after.bounds->stable_end.value(), "; wait for its end or its timeout");
  // Producers may be waiting for the election, so an unchanged log end does not show that they have
  // stopped.
  if (after.leader->epoch != before.leader->epoch)
    return "the source has just elected a new leader";
  if (copy == nullptr) return "its leader in this cluster has not answered";
  if (!copy->problem().empty()) return copy->problem();
  if (!copy->has_agreed_source_epoch() || copy->agreed_source_epoch() != after.leader->epoch)
    return "its leader has not compared its log with the source yet";
  if (copy->copied_end() != after.bounds->end.value())
    return absl::StrCat("the copy ends at offset ", copy->copied_end(),
                        ", and the source at offset ", after.bounds->end.value(),
                        copy->bytes_per_second() == 0
                            ? ". If the copy does not grow, compaction may have removed the last "
                              "records at the source; write one more record there"
                            : "");
  if (copy->has_quiet_ms() && copy->quiet_ms() < quiet_ms)
    return absl::StrCat("producers have written to the source in the last ", quiet_ms / 1000,
                        " s, and may only be pausing; see --quiet-seconds");
  return copy->is_replicated() ? "" : "too few replicas in this cluster have all records";
}

bool HaveSameCommits(const MirroredGroup& a, const MirroredGroup& b) {
  return std::ranges::equal(a.positions, b.positions, [](const auto& x, const auto& y) {
    return x.first == y.first && x.second.at_source == y.second.at_source;
  });
}

std::string WhyNotStopped(const std::string& name, const MirroredGroups& before,
                          const MirroredGroups& after) {
  for (const MirroredGroups* groups : {&after, &before}) {
    const auto group = groups->find(name);
    if (group == groups->end())
      return "the source does not list it with offsets in linked topics, or the link does not "
             "select it";
    if (group->second.has_members_at_source) return "it has members at the source; stop them";
    if (!group->second.error.ok()) return std::string(group->second.error.message());
  }
  return HaveSameCommits(before.at(name), after.at(name))
             ? ""
             : "it still commits offsets at the source; stop its consumers";
}

}  // namespace

void PromotionObstacles::CheckTopic(const std::string& name, const LinkedTopic& topic,
                                    const std::vector<SourceEnd>& before,
                                    const std::vector<SourceEnd>& after,
                                    const MirrorReports& copies, const LinkState& links) {
  for (size_t i = 0; i < std::min(before.size(), after.size()); ++i)
    has_seen_writes |= before[i].bounds.ok() && after[i].bounds.ok() &&
                       before[i].bounds->end != after[i].bounds->end;
  if (std::max(before.size(), after.size()) > static_cast<size_t>(topic.partitions))
    return obstacles.push_back(
        absl::StrCat("topic ", name, " has more partitions at the source than here"));
  for (size_t i = 0; i < after.size(); ++i) {
    const PartitionId id{topic.id, PartitionIndex(static_cast<int32_t>(i))};
    const std::string why =
        IsStopped(links.CopyOf(id).state())
            ? "the copy has stopped: " + links.CopyOf(id).problem()
            : WhyNotComplete(before[i], after[i], copies.contains(id) ? &copies.at(id) : nullptr,
                             quiet_ms);
    if (!why.empty()) return obstacles.push_back(absl::StrCat(name, "-", i, ": ", why));
    const std::string missing = DescribeMissingStart(
        name, links.CopyOf(id), copies.at(id).copied_start(), after[i].bounds->start.value());
    if (!missing.empty()) warnings.push_back(missing);
    if (const int64_t end = links.CopyOf(id).skipped_end(); end > 0)
      warnings.push_back(
          absl::StrCat(name, "-", i, ": readers in this cluster have missed records before offset ",
                       end, ", which the source deleted before they were copied"));
  }
}

void PromotionObstacles::CheckGroupStart(const std::string& name, const MirroredGroup& group,
                                         const LinkedTopics& topics, const SourceEnds& ends,
                                         const MirrorReports& copies, const LinkState& links) {
  for (const auto& [key, position] : group.positions) {
    const std::vector<SourceEnd>& partitions = ends.at(key.first);
    const auto index = static_cast<size_t>(key.second);
    if (position.has_moved || index >= partitions.size() || !partitions[index].bounds.ok())
      continue;
    const PartitionId id{topics.at(key.first).id, PartitionIndex(key.second)};
    const std::string missing = DescribeMissingStart(
        key.first, links.CopyOf(id), copies.contains(id) ? copies.at(id).copied_start() : 0,
        std::max(position.at_source, partitions[index].bounds->start.value()));
    if (!missing.empty())
      return obstacles.push_back(
          absl::StrCat("group ", SourceText(name), " would skip records: ", missing));
  }
}

void PromotionObstacles::CheckGroup(const std::string& name, const MirroredGroups& before,
                                    const MirroredGroups& after, const SourceEnds& ends) {
  const std::string named = absl::StrCat("group ", SourceText(name), ": ");
  if (const std::string why = WhyNotStopped(name, before, after); !why.empty())
    return obstacles.push_back(named + why);
  const MirroredGroup& group = after.at(name);
  if (const auto unclear = DescribeUnclearOffsets(name, group); !unclear.empty()) {
    obstacles.insert(obstacles.end(), unclear.begin(), unclear.end());
    return;
  }
  bool has_named_skip = false;
  bool has_named_repeat = false;
  for (const auto& [key, position] : group.positions) {
    const std::vector<SourceEnd>& partitions = ends.at(key.first);
    // Kafka keeps an offset whose partition does not exist, or that is beyond the end.
    if (static_cast<size_t>(key.second) >= partitions.size()) continue;
    const auto& bounds = partitions[static_cast<size_t>(key.second)].bounds;
    const int64_t wanted =
        std::min(position.at_source, bounds.ok() ? bounds->end.value() : INT64_MAX);
    if (position.here == wanted) continue;
    const std::string where = absl::StrCat(key.first, "-", key.second);
    if (!position.has_moved) {
      return obstacles.push_back(absl::StrCat(
          named, "its offset ", wanted, " in ", where, " is not copied yet",
          group.has_members_here
              ? ", because the group has members in this cluster; stop them for a moment"
              : "; see 'conclave link describe'"));
    }
    if (bounds.ok() && position.here < std::min(wanted, bounds->start.value()) &&
        !group.has_members_here && !group.is_share_group) {
      return obstacles.push_back(absl::StrCat(
          named, "it has committed an offset here that is below the start of ", where,
          ", so it may skip to the end. Set the offset ", wanted, " with 'conclave offsets set'"));
    }
    // Kafka's share consumers skip to the end if they start here before the first copied offset.
    const bool may_have_skipped = !group.has_members_here || group.is_share_group;
    if (position.here > wanted && may_have_skipped && !std::exchange(has_named_skip, true))
      warnings.push_back(
          named +
          "it continues at the offsets that it has committed in this cluster. That is right if it "
          "has moved. After a mere trial, set them with 'conclave offsets set'");
    if (position.here > wanted || std::exchange(has_named_repeat, true)) continue;
    warnings.push_back(absl::StrCat(named, "it has moved, but has read further at the source. In ",
                                    where, " it reads the offsets ", position.here.value_or(0),
                                    " to ", wanted - 1, " again"));
  }
}

void PromotionObstacles::CheckFinishedRecords(const std::string& name, const MirroredGroup& group,
                                              bool accepts_repeats) {
  if (group.has_members_at_source) return;
  bool must_wait = false;
  for (const auto& [key, position] : group.positions) {
    if (position.finished_after == 0) continue;
    const bool is_obstacle = !accepts_repeats && !position.has_moved;
    must_wait |= is_obstacle;
    (is_obstacle ? obstacles : warnings)
        .push_back(
            absl::StrCat("share group ", SourceText(name), " may repeat finished records of ",
                         key.first, "-", key.second, " (",
                         position.finished_after ? absl::StrCat("up to ", *position.finished_after)
                                                 : "the source does not report their number",
                         ")"));
  }
  if (must_wait)
    obstacles.push_back(
        absl::StrCat("a link copies only the start offsets of share group ", SourceText(name),
                     ". Stop the producers, and let the workers finish all records at the source. "
                     "'conclave queue describe' there shows dead letters that still wait. "
                     "Or run 'conclave link promote --accept-repeats'"));
}

void PromotionObstacles::CheckQuietPartitions(const std::string& name, const MirroredGroup& group,
                                              const SourceEnds& ends, bool accepts_repeats) {
  if (group.has_members_at_source || group.HasMoved()) return;
  std::set<std::string> topics;
  for (const auto& [key, position] : group.positions) topics.insert(key.first);
  for (const std::string& topic : topics) {
    for (const SourceEnd& end : ends.at(topic)) {
      if (!end.bounds.ok() || end.bounds->start == end.bounds->end) continue;
      const auto position = group.positions.find({topic, end.leader->partition});
      if (position != group.positions.end() && !position->second.is_unknown) continue;
      (accepts_repeats ? warnings : obstacles)
          .push_back(absl::StrCat(
              "share group ", SourceText(name), " gets all records of ", topic, "-",
              end.leader->partition,
              " here, also those from before it began, because the source reports no start offset",
              accepts_repeats ? ""
                              : ". Let a worker finish one record in that partition at the source, "
                                "or run 'conclave link promote --accept-repeats'"));
    }
  }
}

bool HasUnreadRecords(const MirroredGroup& group, const SourceEnds& ends) {
  std::set<std::string> topics;
  for (const auto& [key, position] : group.positions) topics.insert(key.first);
  for (const std::string& topic : topics) {
    for (int32_t partition = 0; const SourceEnd& end : ends.at(topic)) {
      const auto position = group.positions.find({topic, partition++});
      if (!end.bounds.ok()) return true;
      const int64_t next = position == group.positions.end() ? 0 : position->second.at_source;
      if (std::max(next, end.bounds->start.value()) < end.bounds->end.value()) return true;
    }
  }
  return false;
}

std::vector<std::string> DescribeUnclearOffsets(const std::string& name,
                                                const MirroredGroup& group) {
  std::vector<std::string> texts;
  for (const auto& [key, position] : group.positions) {
    if (!position.lowered_from || position.has_moved) continue;
    texts.push_back(absl::StrCat(
        "group ", SourceText(name), " has committed offset ", *position.lowered_from, " in ",
        key.first, "-", key.second, " with a leader epoch that ends at offset ", position.at_source,
        ". Sarama does that, and continues at the first offset. Otherwise the source has lost "
        "records, and the second one is right. Set the right one here with 'conclave offsets "
        "set'"));
  }
  return texts;
}

std::string DescribeOffsetLeftBehind(const std::string& name, const MirroredGroup& group) {
  if (group.left_behind.empty()) return "";
  const auto& [key, position] = *group.left_behind.begin();
  return absl::StrCat(
      "group ", SourceText(name), " has read ", key.first, "-", key.second,
      " at the source up to offset ", position.at_source, ", but has ",
      position.here ? absl::StrCat("offset ", *position.here) : "no offset",
      " here. The link copies no offsets in promoted topics; set them with 'conclave offsets set'");
}

std::vector<std::string> PromotionObstacles::Shortened(std::vector<std::string> texts) {
  constexpr size_t kMaxTexts = 100;
  if (texts.size() > kMaxTexts) {
    texts[kMaxTexts - 1] = absl::StrCat("and ", texts.size() - kMaxTexts + 1, " more");
    texts.resize(kMaxTexts);
  }
  for (std::string& text : texts) text = Printable(text);
  return texts;
}

std::string DescribeLostObjects(const MetadataImage& image, TopicId id) {
  const Topic* topic = image.FindTopicById(id);
  for (int32_t i = 0; topic != nullptr && i < std::ssize(topic->partitions); ++i) {
    const PartitionTier tier = PartitionTier::Of(image, *topic, PartitionIndex(i));
    if (image.bucket().record().is_rehearsal() && tier.HasRecords())
      return absl::StrCat(
          "this cluster only rehearses a restore, so the old records of topic ", topic->name,
          " are in the bucket of another cluster, which may delete them. While the source still "
          "has the topic, copy it with a link into a new cluster");
    if (tier.is_incomplete && tier.HasRecords())
      return absl::StrCat(
          "the bucket lacks objects, so topic ", topic->name,
          " may lack old records here. Run 'conclave bucket verify'. If it names "
          "this topic, delete the topic here while the source still has it, so "
          "that the link copies it again. Otherwise see \"Damaged objects\" in docs/bucket.md");
  }
  return "";
}

std::string DescribePossibleLoss(const std::string& name, const LinkedTopic& topic,
                                 const MirrorReports& copies) {
  int64_t lag = 0;
  int64_t lag_ms = 0;
  int unknown = 0;
  for (int32_t i = 0; i < topic.partitions; ++i) {
    const auto copy = copies.find({topic.id, PartitionIndex(i)});
    unknown += copy == copies.end() || !copy->second.has_caught_up();
    if (copy == copies.end()) continue;
    if (copy->second.is_gone_at_source())
      return absl::StrCat(
          "the source has deleted or hidden topic ", name,
          ". If it should be gone, delete it here, or a link back creates it again");
    lag += LagOf(copy->second);
    lag_ms = std::max(lag_ms, copy->second.lag_ms());
  }
  const std::string known = absl::StrCat("topic ", name, " lacks ", lag,
                                         " offsets that the source has reported, and may lack ");
  if (unknown == 0) return absl::StrCat(known, "the records of the last ", lag_ms / 1000 + 1, " s");
  return absl::StrCat(known, "any number of records in ", unknown,
                      " partitions whose present leaders have never caught up. If such a partition "
                      "is being repaired or taken over, it may also lose its last transactions");
}

}  // namespace conclave::link
