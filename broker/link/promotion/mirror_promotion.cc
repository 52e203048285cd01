#include "broker/link/promotion/mirror_promotion.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/link/promotion/local_group_risks.h"
#include "broker/link/source/source_commits.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_offsets.h"
#include "broker/link/source/source_settings.h"
#include "broker/link/sync/acl_sync.h"
#include "broker/link/sync/commit_watch.h"
#include "broker/link/sync/group_settings_sync.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/kafka/messages/list_config_resources.h"
#include "common/data/link/link_checks.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/security_types.pb.h"
#include "glog/logging.h"

namespace conclave::link {

Future<absl::StatusOr<v1::PromoteLinkResponse>> MirrorPromotion::Promote(
    v1::PromoteLinkRequest request) {
  CO_ASSIGN_OR_RETURN(
      const auto ids,
      FindLinkedTopics(local_.image(), link_, {request.topics().begin(), request.topics().end()}));
  std::set<std::string> names;
  for (const TopicId id : ids) names.insert(local_.image().FindTopicIncludingDeleted(id)->name);
  std::erase_if(topics_, [&](const auto& entry) { return !names.contains(entry.first); });
  const bool is_done = request.topics().empty() ? link_.is_finished() : topics_.empty();
  if (!is_done && request.force()) {
    co_await FindRisksOfForce();
  } else if (!is_done) {
    co_await FindObstacles(request);
  }
  WarnOfDeniedWrites();
  if (!is_done && found_.obstacles.empty() && !request.validate_only()) {
    const absl::Status committed = co_await Commit(request);
    if (ErrorCodeOf(committed) != v1::INVALID_UPDATE_VERSION) CO_RETURN_IF_ERROR(committed);
    if (!committed.ok()) found_.obstacles.emplace_back(committed.message());
  }
  v1::PromoteLinkResponse response;
  found_.AddTo(response);
  if (found_.obstacles.empty()) response.mutable_topics()->Add(names.begin(), names.end());
  response.set_has_seen_writes(found_.has_seen_writes);
  response.set_groups(static_cast<int32_t>(after_.groups.size()));
  co_return response;
}

Future<bool> MirrorPromotion::FindRisksOfForce() {
  found_.warnings.push_back(
      "groups continue at the last consistent cut, share groups at their oldest unfinished record "
      "there, and the last transactions may be incomplete");
  WarnOfEarlierPromotions();
  CheckBucket(/*is_forced=*/true);
  const LocalGroups groups = co_await CheckLocalGroups();
  for (std::string& text : DescribeDiscardingQueues(local_.image(), groups))
    found_.warnings.push_back(std::move(text));
  copies_ = co_await local_.DescribeCopies(link_.id());
  // These warnings come last, because they may be more than a response has room for.
  for (const auto& [name, topic] : topics_)
    found_.warnings.push_back(DescribePossibleLoss(name, topic, copies_));
  co_return true;
}

Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> MirrorPromotion::MoveGroups(
    v1::MoveLinkGroupsRequest request) {
  if (request.groups().empty()) co_return MakeError(v1::INVALID_REQUEST, "name at least one group");
  if (link_.is_finished())
    co_return MakeError(v1::POLICY_VIOLATION,
                        "the link has promoted all its topics, and copies no offsets any more. "
                        "Start the consumers in this cluster");
  const IsFinal is_final = [&](const std::string& name, const SourceGroup& group) {
    return HasStopped(name, group) && std::ranges::count(request.groups(), name) > 0;
  };
  const MustBeQuiet must_be_quiet = [&](const std::string& name, const MirroredGroup&) {
    return std::ranges::count(request.groups(), name) > 0;
  };
  if (co_await ObserveTwice(is_final, must_be_quiet, request.group_quiet_ms())) {
    for (const std::string& group : request.groups()) {
      CheckGroup(group, /*accepts_repeats=*/false);
      if (after_.groups.contains(group) && !after_.groups.at(group).left_behind.empty())
        found_.obstacles.push_back(DescribeOffsetLeftBehind(group, after_.groups.at(group)));
    }
    // The groups may have offsets in a topic that the link had not found when this attempt began.
    const auto omissions = co_await SyncTopics(Ends());
    if (omissions.ok()) CheckNewTopics(*omissions);
    absl::Status checked = omissions.status();
    if (checked.ok()) checked = co_await CheckOffsetsInOtherTopics(request, *omissions);
    if (!checked.ok()) found_.obstacles.emplace_back(checked.message());
    // The link does not change the ACLs of a group after it has moved.
    const absl::Status synced = co_await SyncAclsAndGroupSettings();
    if (!synced.ok()) found_.obstacles.emplace_back(synced.message());
    for (const auto& [name, queue] : co_await ReadQueues()) {
      if (std::ranges::count(request.groups(), name) > 0)
        CheckQueueMove(local_.image(), queue, found_);
    }
    co_await WarnOfLateWrites();
    CheckResultsAreCopied(/*source_stays_in_use=*/true);
    if (found_.obstacles.empty()) co_await StoreFinalOffsets();
  }
  v1::MoveLinkGroupsResponse response;
  found_.AddTo(response);
  co_return response;
}

Future<absl::Status> MirrorPromotion::CheckOffsetsInOtherTopics(
    const v1::MoveLinkGroupsRequest& request, const TopicOmissions& omissions) {
  const LinkedTopics linked = LinkedTopicsOf(local_.image(), link_.id());
  const GroupQuery query{
      [&](const std::string& group) { return std::ranges::count(request.groups(), group) > 0; },
      [&](const std::string& topic) {
        return !linked.contains(topic) || omissions.topics.contains(topic);
      }};
  CO_ASSIGN_OR_RETURN(const SourceGroups groups, co_await ReadGroups(**source_, query));
  for (const auto& [name, group] : groups) {
    CO_RETURN_IF_ERROR(group.error);
    std::set<std::string> topics;
    for (const auto& [key, commit] : group.offsets) topics.insert(key.first);
    for (const std::string& topic : topics) {
      const bool is_selected = omissions.topics.contains(topic);
      (is_selected ? found_.obstacles : found_.warnings)
          .push_back(absl::StrCat("group ", SourceText(name), " also has offsets in topic ",
                                  SourceText(topic), ", which the link does not copy",
                                  is_selected ? ": " + omissions.topics.at(topic) : ""));
    }
  }
  co_return absl::OkStatus();
}

// The link cannot know which topics a group without offsets will read.
Future<bool> MirrorPromotion::WarnOfUncopiedSettings() {
  kafka::ListConfigResourcesRequest request;
  request.resource_types = {static_cast<int8_t>(SettingsOwner::kGroup)};
  const auto listed = co_await (*source_)->Call("", std::move(request), 1, 1);
  // Kafka has this request since 4.1, as it has usable share groups.
  if (ErrorCodeOf(listed.status()) == v1::UNSUPPORTED_VERSION) co_return true;
  const absl::Status read = listed.ok() ? SourceError(listed->error_code, "list the settings",
                                                      "DescribeConfigs on the cluster")
                                        : listed.status();
  if (!read.ok()) {
    found_.warnings.push_back(absl::StrCat(
        "it is unknown whether groups without offsets have settings: ", read.message()));
    co_return false;
  }
  const NameFilter filter(link_.settings());
  for (const auto& group : listed->config_resources) {
    const std::string& name = group.resource_name;
    if (filter.SelectsGroup(name) && !after_.groups.contains(name) &&
        local_.image().ConfigsOfGroup(name).empty())
      found_.warnings.push_back(absl::StrCat("the settings of group ", SourceText(name),
                                             " are not copied, because it has no offsets in these "
                                             "topics; see 'conclave config set --group'"));
  }
  co_return true;
}

Future<bool> MirrorPromotion::WarnOfUnselectedGroups() {
  const NameFilter filter(link_.settings());
  const GroupQuery query{[&](const std::string& group) { return !filter.SelectsGroup(group); },
                         [this](const std::string& topic) { return topics_.contains(topic); }};
  const auto groups = co_await ReadGroups(**source_, query);
  if (!groups.ok())
    found_.warnings.push_back(absl::StrCat("it is unknown which other groups read these topics: ",
                                           groups.status().message()));
  for (const auto& [name, group] : groups.value_or(SourceGroups())) {
    if (!group.offsets.empty())
      found_.warnings.push_back(absl::StrCat(
          "group ", SourceText(name),
          " reads these topics, but --groups does not select it. It may skip or repeat records "
          "here; set its offsets with 'conclave offsets set' before you start it"));
  }
  co_return true;
}

Future<bool> MirrorPromotion::WarnOfLateWrites() {
  LinkedTopics topics = LinkedTopicsOf(local_.image(), link_.id());
  std::erase_if(topics, [this](const auto& entry) {
    return !entry.second.record.is_promoted() ||
           !(*source_)->metadata()->topics.contains(entry.first);
  });
  if (topics.empty()) co_return true;
  for (const auto& topic : co_await ReadSourceEnds(**source_, topics)) {
    if (FindUncopiedEnd(topics, {}, {topic}).empty()) continue;
    found_.warnings.push_back(absl::StrCat(
        "topic ", topic.first,
        " was promoted earlier, and may lack records that the source has got since. Groups do not "
        "repeat the work that has written them. 'conclave cluster health' lists such records"));
  }
  co_return true;
}

void MirrorPromotion::WarnOfEarlierPromotions() {
  constexpr int kMaxNamedTopics = 100;
  const auto& names = link_.promoted_topics();
  if (names.empty()) return;
  found_.warnings.push_back(absl::StrCat(
      "the consistent cut does not cover the topics that were promoted earlier. If the source has "
      "written results, jobs or dead letters to them since, groups skip that work: ",
      absl::StrJoin(names.begin(), names.begin() + std::min(names.size(), kMaxNamedTopics), ", "),
      names.size() > kMaxNamedTopics ? ", and more" : ""));
}

Future<LocalGroups> MirrorPromotion::CheckLocalGroups() {
  const auto listed = co_await local_.ListGroups(PresentAndDeletedIds(local_.image(), topics_));
  if (!listed.ok())
    found_.warnings.push_back(
        absl::StrCat("the offsets and settings of the groups in this cluster are not checked: ",
                     listed.status().message()));
  LocalGroups groups = listed.value_or(LocalGroups());
  for (std::string& text : DescribeDroppedOffsets(local_.image(), link_, topics_, groups))
    found_.warnings.push_back(std::move(text));
  co_return groups;
}

void MirrorPromotion::WarnOfOffsetsOnlyHere(LocalGroups groups) {
  for (auto& [name, group] : groups) {
    if (after_.groups.contains(name)) {
      for (const auto& [key, position] : after_.groups.at(name).positions)
        group.partitions.erase({topics_.at(key.first).id, PartitionIndex(key.second)});
    }
    if (std::ranges::any_of(group.partitions, [this](const PartitionId& id) {
          return local_.image().FindTopicById(id.topic) != nullptr;
        }))
      found_.warnings.push_back(
          absl::StrCat("group ", name,
                       " has some offsets only in this cluster, and continues there. If the source "
                       "has deleted them, or a take-over has set the group's results aside, rewind "
                       "it with 'conclave offsets set' before you start it"));
  }
}

bool MirrorPromotion::HasStopped(const std::string& name, const SourceGroup& group) const {
  return !group.has_members && !recent_committers_.contains(name) &&
         before_.groups.contains(name) &&
         std::ranges::all_of(before_.groups.at(name).positions, [&](const auto& entry) {
           return group.offsets.contains(entry.first) &&
                  group.offsets.at(entry.first).offset == entry.second.at_source;
         });
}

void MirrorPromotion::CheckGroup(const std::string& name, bool accepts_repeats) {
  if (const auto recent = recent_committers_.find(name); recent != recent_committers_.end())
    return found_.obstacles.push_back(
        absl::StrCat("group ", SourceText(name), ": ", recent->second));
  checked_groups_.push_back(name);
  found_.CheckGroup(name, before_.groups, after_.groups, after_.ends);
  if (!after_.groups.contains(name)) return;
  const MirroredGroup& group = after_.groups.at(name);
  found_.CheckGroupStart(name, group, topics_, after_.ends, copies_, local_.image().links());
  if (group.has_only_offsets && !group.HasMoved())
    found_.warnings.push_back(absl::StrCat(
        "group ", SourceText(name),
        " commits without members, so the link cannot see a consumer that is idle or commits "
        "rarely. "
        "If one still runs at the source, the group repeats its further records here"));
  if (!group.is_share_group) return;
  found_.CheckFinishedRecords(name, group, accepts_repeats);
  found_.CheckQuietPartitions(name, group, after_.ends, accepts_repeats);
}

Future<absl::Status> MirrorPromotion::Observe(Observation& observation) {
  CO_RETURN_IF_ERROR(co_await (*source_)->RefreshFromAll());
  LinkedTopics topics = LinkedTopicsOf(local_.image(), link_.id());
  std::erase_if(topics, [this](const auto& entry) {
    return !entry.second.record.is_promoted() && !topics_.contains(entry.first);
  });
  CO_ASSIGN_OR_RETURN(observation.at_source,
                      co_await ReadLinkedGroups(Ends(), topics, /*requires_stable=*/true));
  observation.ends = co_await ReadSourceEnds(**source_, topics_);
  copies_ = co_await local_.DescribeCopies(link_.id());
  observation.topics = std::move(topics);
  // This round gets no new offsets to store, so the groups stay at the consistent cut.
  const SourceGroups none;
  const OffsetRound round{observation.topics, copies_, observation.at_source, none, before_.groups};
  observation.groups = co_await StoreOffsets(Ends(), round);
  co_return absl::OkStatus();
}

void MirrorPromotion::PlanFinalOffsets(const IsFinal& is_final) {
  for (const auto& [name, at_source] : after_.at_source) {
    if (!is_final(name, at_source)) continue;
    final_groups_[name] = at_source;
    MirroredGroup& group = after_.groups.at(name);
    for (auto& [key, position] : group.positions) {
      const v1::CopyReport* copy = FindCopy(topics_, copies_, key);
      const auto leader = (*source_)->metadata()->GetLeader(
          key.first, after_.topics.at(key.first).record.source_topic_id(), key.second);
      const bool agrees = copy != nullptr && leader.ok() && copy->has_agreed_source_epoch() &&
                          copy->agreed_source_epoch() >= leader->epoch;
      if (agrees && !group.has_members_here && !position.has_moved)
        position.here = std::min(position.at_source, copy->copied_end());
    }
  }
}

Future<bool> MirrorPromotion::StoreFinalOffsets() {
  const OffsetRound round{after_.topics, copies_, final_groups_, final_groups_, before_.groups};
  const MirroredGroups stored = co_await StoreOffsets(Ends(), round);
  for (const auto& [name, group] : stored) after_.groups[name] = group;
  PromotionObstacles again;
  for (const std::string& name : checked_groups_)
    again.CheckGroup(name, before_.groups, after_.groups, after_.ends);
  found_.obstacles.insert(found_.obstacles.end(), again.obstacles.begin(), again.obstacles.end());
  co_return true;
}

void MirrorPromotion::CheckResultsAreCopied(bool source_stays_in_use) {
  const auto moves_now = [this](const auto& group) {
    return std::ranges::any_of(after_.groups.at(group.first).positions,
                               [](const auto& entry) { return !entry.second.has_moved; });
  };
  if (!found_.obstacles.empty() || std::ranges::none_of(final_groups_, moves_now)) return;
  if (source_stays_in_use)
    found_.warnings.push_back(
        "if a group that moves now still writes its results to the source, and the source is lost, "
        "the group skips the work whose results the link has not copied");
  if (lagging_.empty()) return;
  found_.obstacles.push_back(absl::StrCat(
      "the copy of ", lagging_,
      " is behind, and may lack results of the groups that move. They would skip that work if the "
      "source were lost. If they do not write to this topic, you can exclude it with "
      "'conclave link alter ",
      link_.name(), " --exclude-from-cut TOPIC'"));
}

Future<bool> MirrorPromotion::FindRecentCommitters(MustBeQuiet must_be_quiet, int64_t quiet_ms) {
  v1::FindQuietTimesRequest request;
  request.set_link_id(link_.id());
  for (const auto& [name, group] : before_.groups) {
    if (group.error.ok() && !group.has_members_at_source && !group.is_share_group &&
        !group.positions.empty() && must_be_quiet(name, group))
      *request.add_groups() = CommitWatch::QuestionFor(name, group);
  }
  if (quiet_ms <= 0 || request.groups().empty()) co_return true;
  const auto response = co_await local_.FindQuietTimes(request);
  for (int i = 0; i < request.groups_size(); ++i) {
    if (response.ok() && response->quiet_ms(i) >= quiet_ms) continue;
    recent_committers_[request.groups(i).name()] = absl::StrCat(
        "a consumer that assigns its own partitions may still run at the source; stop it. The link "
        "must then see the same offsets for ",
        quiet_ms / 1000, " s (--quiet-seconds)",
        response.ok() ? "" : ", but it cannot watch them: ", response.status().message());
  }
  co_return true;
}

Future<bool> MirrorPromotion::ObserveTwice(IsFinal is_final, MustBeQuiet must_be_quiet,
                                           int64_t group_quiet_ms) {
  absl::Status observed = source_.status();
  if (link_.settings().is_paused())
    observed = MakeError(v1::NOT_READY, "the link is paused; run 'conclave link resume ",
                         link_.name(), "'");
  if (observed.ok()) observed = co_await Observe(before_);
  if (observed.ok()) {
    co_await FindRecentCommitters(must_be_quiet, group_quiet_ms);
    LinkedTopics all = CopiedTopicsOf(local_.image(), link_.id());
    std::erase_if(all, [this](const auto& entry) {
      return !(*source_)->metadata()->topics.contains(entry.first);
    });
    const SourceEnds ends = co_await ReadSourceEnds(**source_, all);
    co_await Delay(executor_, Duration::Seconds(1));
    observed = co_await Observe(after_);
    if (observed.ok()) PlanFinalOffsets(is_final);
    lagging_ = FindUncopiedEnd(all, copies_, ends, link_.settings().cut());
  }
  if (!observed.ok()) found_.obstacles.emplace_back(observed.message());
  co_return observed.ok();
}

Future<bool> MirrorPromotion::FindObstacles(const v1::PromoteLinkRequest& request) {
  const IsFinal is_final = [&](const std::string& name, const SourceGroup& group) {
    return HasStopped(name, group) || std::ranges::count(request.ignored_groups(), name) > 0;
  };
  found_.quiet_ms = request.quiet_ms();
  // The topics get no more records at the source, so a consumer at their end cannot read any.
  const MustBeQuiet must_be_quiet = [this](const std::string&, const MirroredGroup& group) {
    return HasUnreadRecords(group, before_.ends);
  };
  if (!co_await ObserveTwice(is_final, must_be_quiet, request.group_quiet_ms())) co_return false;
  const absl::Status synced = co_await SyncTheRest(request.topics().empty());
  if (!synced.ok()) found_.obstacles.emplace_back(synced.message());
  CheckGroups(request);
  co_await CheckQueues(request);
  co_await CheckTopics({}, found_);
  CheckBucket(/*is_forced=*/false);
  CheckResultsAreCopied(topics_.size() < CopiedTopicsOf(local_.image(), link_.id()).size());
  if (!found_.obstacles.empty()) co_return co_await NameOpenTransactions();
  co_await WarnOfLateWrites();
  WarnOfOffsetsOnlyHere(co_await CheckLocalGroups());
  if (!link_.settings().groups().empty()) co_await WarnOfUnselectedGroups();
  co_await WarnOfUncopiedSettings();
  const absl::Status read = co_await FindCopiedCommits();
  if (!read.ok()) {
    const bool is_accepted = request.accepts_repeats() || ErrorCodeOf(read) == v1::INVALID_CONFIG ||
                             ErrorCodeOf(read) == v1::UNSUPPORTED_VERSION;
    (is_accepted ? found_.warnings : found_.obstacles)
        .push_back(
            absl::StrCat("Flink jobs cannot repeat their last commits here: ", read.message()));
  }
  if (found_.obstacles.empty() && !request.validate_only()) co_await StoreFinalOffsets();
  if (!found_.obstacles.empty()) co_return false;
  // Groups at the cut may need the records that the source has deleted, so the mirrors keep them
  // until the final offsets are stored.
  LogStarts released;
  if (!request.validate_only()) released = StartsToRelease(topics_, copies_, after_.ends);
  // This is the last request to the source before the promotion, so producers have little time to
  // write records that the mirror misses.
  PromotionObstacles last;
  co_await CheckTopics(std::move(released), last);
  if (last.obstacles.empty()) CheckDeletions(request.accepts_repeats());
  found_.has_seen_writes |= last.has_seen_writes;
  found_.obstacles.insert(found_.obstacles.end(), last.obstacles.begin(), last.obstacles.end());
  co_return true;
}

Future<absl::Status> MirrorPromotion::FindCopiedCommits() {
  CO_ASSIGN_OR_RETURN(auto commits, co_await ReadSourceCommits(**source_));
  if (commits.empty()) co_return co_await CheckMayReadCommits(**source_);
  if (local_.image().feature_level() < kCutLevel)
    co_return MakeError(v1::UNSUPPORTED_VERSION, "that needs feature level ", kCutLevel);
  // The source does not report the partitions of a finished transaction, so all of them must be
  // here.
  LinkedTopics topics = LinkedTopicsOf(local_.image(), link_.id());
  std::erase_if(topics, [this](const auto& entry) {
    return !(*source_)->metadata()->topics.contains(entry.first);
  });
  const SourceEnds ends = co_await ReadSourceEnds(**source_, topics);
  for (int waits = 0;; ++waits) {
    const std::string lagging =
        FindUncopiedEnd(topics, co_await local_.DescribeCopies(link_.id()), ends);
    if (lagging.empty()) break;
    if (waits == 100)
      co_return MakeError(v1::NOT_READY, "their transactions may have records in ", lagging,
                          " that are not copied. If no such job moves now, use --accept-repeats");
    co_await Delay(executor_, Duration::Milliseconds(100));
  }
  commits_ = std::move(commits);
  co_return absl::OkStatus();
}

void MirrorPromotion::CheckGroups(const v1::PromoteLinkRequest& request) {
  for (const auto& [name, group] : after_.groups) {
    if (!group.left_behind.empty())
      found_.warnings.push_back(DescribeOffsetLeftBehind(name, group));
  }
  std::set<std::string> groups;
  for (const Observation* each : {&before_, &after_}) {
    for (const auto& [name, group] : each->groups) {
      if (!group.positions.empty() || !group.error.ok()) groups.insert(name);
    }
  }
  for (const std::string& name : request.ignored_groups()) {
    groups.erase(name);
    if (!after_.groups.contains(name)) continue;
    for (const std::string& text : DescribeUnclearOffsets(name, after_.groups.at(name)))
      found_.warnings.push_back(text);
    if (after_.groups.at(name).is_share_group)
      found_.warnings.push_back(absl::StrCat("the ignored share group ", SourceText(name),
                                             " may skip or repeat records. Check it with 'conclave "
                                             "group describe' before you start its workers"));
  }
  for (const std::string& name : groups) CheckGroup(name, request.accepts_repeats());
}

Future<SourceQueues> MirrorPromotion::ReadQueues() {
  auto queues = co_await ReadSourceQueues(Ends());
  if (queues.ok()) co_return *std::move(queues);
  found_.obstacles.push_back(
      absl::StrCat("it is unknown whether queues would keep their failed jobs here: ",
                   queues.status().message()));
  co_return SourceQueues();
}

Future<bool> MirrorPromotion::CheckQueues(const v1::PromoteLinkRequest& request) {
  std::set<std::string> promoted;
  for (const auto& [name, topic] : topics_) promoted.insert(name);
  for (const auto& [name, queue] : co_await ReadQueues()) {
    const bool is_ignored = std::ranges::count(request.ignored_groups(), name) > 0;
    CheckQueuePromotion(local_.image(), link_, queue, promoted, is_ignored, found_);
  }
  co_return true;
}

Future<bool> MirrorPromotion::CheckTopics(LogStarts released, PromotionObstacles& found) {
  copies_ = co_await local_.DescribeCopies(link_.id(), std::move(released));
  after_.ends = co_await ReadSourceEnds(**source_, topics_);
  for (const auto& [name, topic] : topics_)
    found.CheckTopic(name, topic, before_.ends.at(name), after_.ends.at(name), copies_,
                     local_.image().links());
  co_return true;
}

void MirrorPromotion::CheckNewTopics(const TopicOmissions& omissions) {
  for (const std::string& name : SelectedTopics(local_.image(), link_, *(*source_)->metadata())) {
    if (!topics_.contains(name) && !omissions.topics.contains(name))
      found_.obstacles.push_back(absl::StrCat("topic ", name, " is new, and is not copied yet"));
  }
}

Future<absl::Status> MirrorPromotion::SyncTheRest(bool promotes_all) {
  CO_ASSIGN_OR_RETURN(const TopicOmissions omissions, co_await SyncTopics(Ends()));
  for (const auto& [name, why] : omissions.topics) {
    if (promotes_all || topics_.contains(name))
      found_.obstacles.push_back(
          absl::StrCat("topic ", name, " does not follow the source: ", why));
  }
  if (promotes_all) CheckNewTopics(omissions);
  found_.warnings.insert(found_.warnings.end(), omissions.settings.begin(),
                         omissions.settings.end());
  co_return co_await SyncAclsAndGroupSettings();
}

Future<absl::Status> MirrorPromotion::SyncAclsAndGroupSettings() {
  CO_ASSIGN_OR_RETURN(const auto acls, co_await SyncAcls(Ends(), after_.groups));
  found_.warnings.insert(found_.warnings.end(), acls.begin(), acls.end());
  CO_ASSIGN_OR_RETURN(const auto settings, co_await SyncGroupSettings(Ends(), after_.groups));
  found_.warnings.insert(found_.warnings.end(), settings.begin(), settings.end());
  co_return absl::OkStatus();
}

Future<bool> MirrorPromotion::NameOpenTransactions() {
  int remaining = 10;
  for (const auto& topic : after_.ends) {
    const auto open = std::ranges::find_if(topic.second, [](const SourceEnd& end) {
      return end.bounds.ok() && end.bounds->stable_end < end.bounds->end;
    });
    if (open == topic.second.end() || remaining-- <= 0) continue;
    for (const int64_t producer : co_await FindOpenProducers(**source_, *open->leader))
      found_.obstacles.push_back(absl::StrCat(co_await DescribeProducer(**source_, producer),
                                              " has an open transaction in topic ", topic.first,
                                              " at the source"));
  }
  co_return true;
}

// A deletion waits in the leader's memory until the bucket has it. After the promotion, a new
// leader would not repeat it.
void MirrorPromotion::CheckDeletions(bool accepts_repeats) {
  for (const auto& [name, linked] : topics_) {
    const Topic* topic = local_.image().FindTopicById(linked.id);
    for (int32_t i = 0; topic != nullptr && i < linked.partitions; ++i) {
      const v1::CopyReport* copy = FindCopy(topics_, copies_, {name, i});
      if (copy == nullptr || !copy->has_copied_start() ||
          copy->copied_start() >= copy->source_start() ||
          !PartitionTier::Of(local_.image(), *topic, PartitionIndex(i)).LimitsDeletion())
        continue;
      (accepts_repeats ? found_.warnings : found_.obstacles)
          .push_back(absl::StrCat(
              name, "-", i, " still has the records before offset ", copy->source_start(),
              ", which the source has deleted. If that lasts, see 'conclave bucket status'",
              accepts_repeats ? "" : ", or use --accept-repeats"));
      break;
    }
  }
}

void MirrorPromotion::CheckBucket(bool is_forced) {
  for (const auto& [name, topic] : topics_) {
    const std::string lost = DescribeLostObjects(local_.image(), topic.id);
    if (!lost.empty()) (is_forced ? found_.warnings : found_.obstacles).push_back(lost);
  }
}

// An operator may have denied writes at the source only to stop its producers.
void MirrorPromotion::WarnOfDeniedWrites() {
  const LinkState& links = local_.image().links();
  if (links.Find(link_.id()) == nullptr) return;
  for (const v1::Acl& acl : links.AclsOf(link_.id()).ToList()) {
    if (acl.deny() && acl.operation() == v1::ACL_OPERATION_WRITE &&
        acl.resource_type() == v1::RESOURCE_TYPE_TOPIC && topics_.contains(acl.name()))
      found_.warnings.push_back(absl::StrCat(
          "the link has copied the ACL '", ToText(acl),
          "'. If it was meant only for the source, remove it here after the promotion"));
  }
}

Future<absl::Status> MirrorPromotion::Commit(const v1::PromoteLinkRequest& request) {
  CHECK(found_.obstacles.empty() && !request.validate_only());
  v1::UpdateLinkRequest update;
  update.set_link_id(link_.id());
  v1::UpdateLinkRequest::Promotion& promotion = *update.mutable_promotion();
  promotion.set_is_forced(request.force());
  promotion.set_finishes(request.topics().empty());
  promotion.mutable_source_commits()->Add(commits_.begin(), commits_.end());
  std::set<TopicId> promoted;
  for (const auto& [name, topic] : topics_) promoted.insert(topic.id);
  for (const TopicId id : promoted) promotion.add_topic_ids(id.ToBytes());
  const auto is_promoted = [&](const auto& entry) { return promoted.contains(entry.first.topic); };
  for (const auto& copy : copies_) {
    if (is_promoted(copy)) (*promotion.add_partitions() = copy.second).clear_problem();
  }
  CO_RETURN_IF_ERROR((co_await local_.Update(std::move(update))).status());
  // Producers do not retry after a refusal, so the leaders should know of the promotion first.
  const MonotonicTime deadline = executor_.clock().Now() + Duration::Seconds(2);
  while (std::ranges::any_of(co_await local_.DescribeCopies(link_.id()), is_promoted) &&
         executor_.clock().Now() < deadline)
    co_await Delay(executor_, Duration::Milliseconds(20));
  co_return absl::OkStatus();
}

}  // namespace conclave::link
