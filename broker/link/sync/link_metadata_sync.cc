#include "broker/link/sync/link_metadata_sync.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/sync/acl_sync.h"
#include "broker/link/sync/group_settings_sync.h"
#include "broker/link/sync/source_ends.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "glog/logging.h"

namespace conclave::link {
namespace {

// Returns the topics that a link checks for late writes. After the last promotion, these include
// all further topics that it selects.
LinkedTopics WatchedTopics(const LinkClusters& ends) {
  const SourceMetadata& source = *ends.source.metadata();
  LinkedTopics topics = LinkedTopicsOf(ends.local.image(), ends.link.id());
  if (!ends.link.is_finished()) return topics;
  const NameFilter filter(ends.link.settings());
  const std::set<std::string> promoted(ends.link.promoted_topics().begin(),
                                       ends.link.promoted_topics().end());
  for (const auto& [name, topic] : source.topics) {
    if (!promoted.contains(name) && filter.SelectsTopic(name))
      topics[name].record.set_is_promoted(true);
  }
  return topics;
}

// Names the promoted topics in which the link cannot see late writes.
std::vector<std::string> DescribeUnwatched(const LinkClusters& ends) {
  const SourceMetadata& source = *ends.source.metadata();
  const NameFilter filter(ends.link.settings());
  const LinkedTopics linked = LinkedTopicsOf(ends.local.image(), ends.link.id());
  std::vector<std::string> names;
  if (ends.link.is_finished()) names = ReusedNames(ends.local.image(), ends.link, source);
  for (const auto& [name, topic] : linked) {
    if (!topic.record.is_promoted() || !filter.SelectsTopic(name)) continue;
    if (!source.topics.contains(name) || !source.HasAllLeaders(name)) names.push_back(name);
  }
  for (std::string& name : names)
    name = absl::StrCat("the link cannot see late writes to the promoted topic ", name,
                        ", because one side has deleted it, it lacks a leader at the source, or "
                        "the link may not describe it");
  for (const auto& [name, topic] : linked) {
    for (int32_t i = 0; i < topic.record.promoted_ends_size(); ++i) {
      const v1::CopyState state =
          ends.local.image().links().CopyOf({topic.id, PartitionIndex(i)}).state();
      if (topic.record.promoted_ends(i) < 0 || state != v1::COPY_STATE_COPYING)
        names.push_back(
            absl::StrCat(name, "-", i,
                         " did not follow the source at its promotion, so the source may have "
                         "other records at the same offsets; see 'conclave link verify'"));
    }
  }
  return names;
}

// Returns the groups that have read further at the source than here, in topics of a planned
// promotion. It stores no offset.
Future<absl::StatusOr<MirroredGroups>> FindLateReaders(const LinkClusters& ends) {
  LinkedTopics topics = LinkedTopicsOf(ends.local.image(), ends.link.id());
  std::erase_if(topics, [](const auto& entry) { return entry.second.record.was_forced(); });
  CO_ASSIGN_OR_RETURN(const SourceGroups newest,
                      co_await ReadLinkedGroups(ends, topics, /*requires_stable=*/false));
  const MirrorReports no_copies;
  const MirroredGroups unknown;
  const OffsetRound round{topics, no_copies, newest, newest, unknown};
  MirroredGroups groups = co_await StoreOffsets(ends, round);
  // An operator may have deleted a group in this cluster.
  for (auto& [name, group] : groups)
    std::erase_if(group.left_behind, [](const auto& entry) { return !entry.second.here; });
  std::erase_if(groups, [](const auto& entry) { return entry.second.left_behind.empty(); });
  co_return groups;
}

}  // namespace

Future<bool> LinkMetadataSync::Run() {
  const Clock& clock = executor_.clock();
  while (const v1::LinkRecord* found = local_.image().links().Find(link_)) {
    const v1::LinkRecord link = *found;
    const MonotonicTime begin = clock.Now();
    const absl::Status result = co_await RunRound(link);
    if (retries_.Note(result, clock.Now()))
      LOG(WARNING) << "link " << link.name()
                   << " cannot follow its source, and keeps trying: " << result.message();
    // The rounds for a large source take longer, and must not keep that source busy.
    const Duration pause =
        std::clamp((clock.Now() - begin) * 5, Duration::Seconds(1), Duration::Seconds(10));
    co_await Delay(
        executor_,
        result.ok() ? pause : std::max(retries_.Pause(clock.Now()), Duration::Milliseconds(500)));
  }
  co_return true;
}

Future<absl::Status> LinkMetadataSync::RunRound(v1::LinkRecord link) {
  is_finished_ = link.is_finished();
  if (is_finished_) omissions_ = {};
  if (!is_finished_) late_readers_.clear();
  if (link.settings().is_paused() && link.promoted_topics().empty()) co_return absl::OkStatus();
  if (source_ == nullptr || !source_->Serves(link)) {
    CO_ASSIGN_OR_RETURN(source_, open_(link));
  }
  const LinkClusters ends{link, *source_, local_};
  if (absl::Status failure = co_await source_->Refresh(); !failure.ok()) {
    if (!is_finished_ && !link.settings().is_paused())
      failure.Update(co_await offsets_.Store(ends));
    co_return failure;
  }
  late_writes_ = co_await FindLateWrites(*source_, WatchedTopics(ends), late_writes_);
  unwatched_ = DescribeUnwatched(ends);
  if (link.settings().is_paused()) co_return absl::OkStatus();
  if (!link.is_finished()) CO_RETURN_IF_ERROR(co_await CopyAll(ends));
  if (link.is_finished()) {
    // If the source does not answer, the report keeps its previous contents.
    auto readers = co_await FindLateReaders(ends);
    if (readers.ok()) late_readers_ = *std::move(readers);
  }
  succeeded_at_ = executor_.clock().Now();
  co_return absl::OkStatus();
}

Future<absl::Status> LinkMetadataSync::CopyAll(const LinkClusters& ends) {
  const auto topics = co_await SyncTopics(ends);
  const absl::Status read = co_await offsets_.Read(ends);
  const absl::Status stored = co_await offsets_.Store(ends);
  commits_.Observe(offsets_.groups(), executor_.clock().Now());
  const auto acls = co_await SyncAcls(ends, offsets_.groups());
  const auto settings = co_await SyncGroupSettings(ends, offsets_.groups());
  // If a step fails, the link keeps its last list of what it does not copy. A forced promotion
  // prints that list.
  if (topics.ok()) {
    omissions_.topics.clear();
    for (const auto& [name, why] : topics->topics)
      omissions_.topics.push_back(
          absl::StrCat("topic ", name, " does not follow the source: ", why));
    omissions_.topics.insert(omissions_.topics.end(), topics->settings.begin(),
                             topics->settings.end());
  }
  if (acls.ok()) omissions_.acls = *acls;
  if (settings.ok()) omissions_.groups = *settings;
  for (const absl::Status& step : {topics.status(), read, acls.status(), settings.status(), stored})
    CO_RETURN_IF_ERROR(step);
  co_return absl::OkStatus();
}

v1::LinkSyncReport LinkMetadataSync::Report() const {
  const MonotonicTime now = executor_.clock().Now();
  v1::LinkSyncReport report;
  if (succeeded_at_) report.set_age_ms((now - *succeeded_at_).milliseconds());
  retries_.AddTo(report, now);
  for (const auto* texts :
       {&omissions_.topics, &omissions_.acls, &omissions_.groups, &unwatched_}) {
    for (size_t i = 0; i < texts->size() && report.omissions_size() < 100; ++i)
      report.add_omissions((*texts)[i]);
  }
  report.mutable_late_writes()->Add(late_writes_.begin(), late_writes_.end());
  for (const auto& [name, group] : late_readers_) {
    if (report.groups_size() == 1000) break;
    v1::LinkedGroup& listed = *report.add_groups();
    listed.set_name(SourceText(name));
    listed.set_has_members_at_source(group.has_members_at_source);
    listed.set_differing_partitions(static_cast<int32_t>(group.left_behind.size()));
  }
  if (is_finished_) return report;
  *report.mutable_cut() = offsets_.Report();
  const v1::LinkRecord* link = local_.image().links().Find(link_);
  if (link != nullptr && link->settings().is_paused())
    report.mutable_cut()->add_risks(
        "a group that has committed here during the pause keeps those offsets");
  if (link != nullptr && !link->settings().groups().empty())
    report.mutable_cut()->add_risks(
        "the offsets of groups that --groups does not select are not copied");
  for (const auto& [name, group] : offsets_.groups()) {
    if (report.groups_size() == 1000) break;
    if (!group.error.ok()) continue;
    v1::LinkedGroup& listed = *report.add_groups();
    listed.set_name(SourceText(name));
    listed.set_has_members_at_source(group.has_members_at_source);
    listed.set_has_moved(group.HasMoved());
    listed.set_differing_partitions(static_cast<int32_t>(
        std::ssize(group.left_behind) +
        std::ranges::count_if(group.positions, [](const auto& entry) {
          const MirroredGroup::Position& position = entry.second;
          return !position.has_moved &&
                 position.here != position.lowered_from.value_or(position.at_source);
        })));
  }
  return report;
}

}  // namespace conclave::link
