#include "broker/link/sync/cut_sync.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/truncated_commits.h"
#include "broker/link/sync/cut_queue.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "broker/link/sync/source_ends.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/cut_choice.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"

namespace conclave::link {
namespace {

constexpr int64_t kOldCutMs = 120'000;

// Returns the topics for which a cut waits, including those that the link has not created yet.
LinkedTopics ChooseTopicsOfCut(const LinkClusters& ends, SourceCut& cut) {
  const MetadataImage& image = ends.local.image();
  const SourceMetadata& source = *ends.source.metadata();
  LinkedTopics chosen;
  for (const std::string& name : SelectedTopics(image, ends.link, source)) {
    const Topic* here = image.FindColliding(name);
    if (here != nullptr && image.links().CopyingLinkOf(here->id) != ends.link.id() &&
        std::ranges::count(ends.link.topics_to_take_over(), here->id.ToBytes()) == 0)
      continue;
    chosen[name];
    cut.topic_ids[name] = source.topics.at(name).id;
  }
  std::set<std::string> others;
  const NameFilter all((v1::LinkSettings()));
  for (const auto& [name, topic] : source.topics) others.insert(name);
  for (const auto& [name, topic] : CopiedTopicsOf(image, ends.link.id())) others.insert(name);
  for (const std::string& name : ends.link.promoted_topics()) others.erase(name);
  for (const std::string& name : ReusedNames(image, ends.link, source)) others.insert(name);
  for (const std::string& name : others) {
    if (!chosen.contains(name) && all.SelectsTopic(name)) cut.uncopied_topics.push_back(name);
  }
  return chosen;
}

// A promotion switches retention on, which may delete the records that the mirror has kept for the
// cut.
int64_t FirstOffsetAfterPromotion(const MetadataImage& image, const v1::CopyReport& copy) {
  const PartitionId id = PartitionIdIn(copy);
  const int64_t first = std::max(copy.copied_start(), image.links().CopyOf(id).skipped_end());
  const Topic* topic = image.FindTopicById(id.topic);
  if (topic == nullptr || first >= copy.source_start()) return first;
  const TopicConfig config = ResolveTopicConfig(topic->configs, /*replicas=*/1);
  return config.retention_age || config.retention_bytes ? copy.source_start() : first;
}

}  // namespace

Future<absl::Status> CutSync::Read(const LinkClusters& ends) {
  const absl::Status added = co_await AddCut(ends);
  // The source may have truncated its logs since an older cut was taken, so the offsets of every
  // cut are checked again. If that check fails, the next call repeats it.
  const std::vector<SourceCut*> cuts = cuts_.All();
  for (SourceCut* cut : cuts) {
    SourceGroups checked = cut->groups;
    co_await LowerTruncatedCommits(ends.source, checked);
    for (auto& [name, group] : checked) cut->groups.at(name).offsets = std::move(group.offsets);
  }
  co_return added;
}

Future<absl::Status> CutSync::AddCut(const LinkClusters& ends) {
  SourceCut cut{clock_.WallNow()};
  LinkedTopics topics = LinkedTopicsOf(ends.local.image(), ends.link.id());
  CO_ASSIGN_OR_RETURN(cut.groups,
                      co_await ReadLinkedGroups(ends, topics, /*requires_stable=*/false));
  // The groups may have written results to a topic or a partition that is new.
  CO_RETURN_IF_ERROR(co_await ends.source.RefreshFromAll());
  const LinkedTopics chosen = ChooseTopicsOfCut(ends, cut);
  cut.after = co_await ReadSourceEnds(ends.source, chosen);
  cuts_.Add(std::move(cut));
  topics_ = std::move(topics);
  is_fresh_ = true;
  co_return absl::OkStatus();
}

Future<bool> CutSync::UpdateCopies(const LinkClusters& ends, LogStarts released) {
  MirrorReports copies = co_await ends.local.DescribeCopies(ends.link.id(), std::move(released));
  // A mirror that has lost the contact with the source still has the records that it has copied.
  for (auto& [id, copy] : copies) {
    const auto known = copies_.find(id);
    if (!copy.has_agreed_source_epoch() && known != copies_.end() &&
        known->second.has_agreed_source_epoch() &&
        known->second.leader_epoch() == copy.leader_epoch() &&
        ends.local.image().links().CopyOf(id).state() == v1::COPY_STATE_COPYING)
      copy.set_agreed_source_epoch(known->second.agreed_source_epoch());
  }
  copies_ = std::move(copies);
  co_return true;
}

Future<absl::Status> CutSync::Store(const LinkClusters& ends) {
  if (cuts_.newest() == nullptr) co_return absl::OkStatus();
  co_await UpdateCopies(ends, {});
  cuts_.Advance(topics_, copies_, ends.link.settings().cut());
  const SourceCut* cut = cuts_.consistent();
  const SourceGroups none;
  // Old offsets must not lower those that a planned move has stored meanwhile.
  const MirroredGroups unknown;
  const OffsetRound round{topics_,
                          copies_,
                          cuts_.newest()->groups,
                          cut == nullptr ? none : cut->groups,
                          std::exchange(is_fresh_, false) ? groups_ : unknown,
                          &groups_};
  groups_ = co_await StoreOffsets(ends, round);
  FindRisks(round.usable, ends.local.image());
  for (const auto& [name, group] : groups_) {
    if (!group.error.ok())
      co_return MakeError(v1::NOT_READY, "group ", SourceText(name), ": ", group.error.message());
  }
  if (cut == nullptr ||
      std::ranges::any_of(cut->groups, [](const auto& entry) { return !entry.second.error.ok(); }))
    co_return absl::OkStatus();
  stored_.set_unix_ms(cut->read_at.unix_millis());
  if (LogStarts released = StartsToRelease(topics_, copies_, cut->before); !released.empty())
    co_await UpdateCopies(ends, std::move(released));
  co_return absl::OkStatus();
}

void CutSync::FindRisks(const SourceGroups& usable, const MetadataImage& image) {
  stored_.clear_uncopied_topics();
  stored_.clear_gaps();
  stored_.clear_risks();
  const SourceCut& cut = cuts_.consistent() != nullptr ? *cuts_.consistent() : *cuts_.newest();
  std::set<std::string> uncopied(cut.uncopied_topics.begin(), cut.uncopied_topics.end());
  uncopied.insert(cuts_.newest()->uncopied_topics.begin(), cuts_.newest()->uncopied_topics.end());
  for (const std::string& name : uncopied) AddUncopiedTopic(name, stored_);
  if (!cut.lagging.empty())
    stored_.add_risks(cut.lagging + " may lack results from before the cut");
  std::map<SourcePartition, int64_t> gaps;
  for (const auto& [name, group] : groups_) {
    const char* risk = nullptr;
    for (const auto& [key, position] : group.positions) {
      const v1::CopyReport* copy = FindCopy(topics_, copies_, key);
      if (copy == nullptr) continue;
      const bool is_in_cut = usable.contains(name) && usable.at(name).offsets.contains(key);
      const int64_t at_cut =
          is_in_cut ? usable.at(name).offsets.at(key).offset : copy->copied_start();
      const int64_t first = FirstOffsetAfterPromotion(image, *copy);
      if (position.has_moved && (position.here > at_cut || position.here < first))
        risk = " keeps the offsets that it has committed in this cluster";
      if (position.has_moved && position.here < at_cut && risk == nullptr)
        risk = " has been used in this cluster, and repeats work from before the cut";
      if (position.has_moved) continue;
      if (at_cut < first) gaps[key] = first;
      if (position.lowered_from)
        risk =
            " goes back to the end of the leader epoch that it has committed, or to the log start";
      if (position.here > std::max(at_cut, first)) risk = " has newer offsets";
      if (!position.here) risk = " has no offset here in some partitions";
    }
    if (!group.error.ok()) risk = " cannot be copied";
    if (risk != nullptr && stored_.risks_size() < 100)
      stored_.add_risks(absl::StrCat("group ", SourceText(name), risk));
  }
  for (const auto& [key, end] : gaps) AddGap(key.first, key.second, end, stored_);
}

v1::CutReport CutSync::Report() const {
  v1::CutReport report = stored_;
  const int64_t since_ms = report.has_unix_ms() ? report.unix_ms() : started_at_.unix_millis();
  report.set_age_ms(std::max<int64_t>(clock_.WallNow().unix_millis() - since_ms, 0));
  report.set_is_behind(report.age_ms() > kOldCutMs);
  report.set_held_back_by(cuts_.held_back_by());
  if (!report.has_unix_ms() || report.is_behind())
    report.add_risks(
        "the link has not checked all groups lately; some may have committed here, or their "
        "offsets may have expired");
  return report;
}

}  // namespace conclave::link
