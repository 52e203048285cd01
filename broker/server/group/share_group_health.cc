#include "broker/server/group/share_group_health.h"

#include <cstddef>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"

namespace conclave::broker {
namespace {

constexpr size_t kMaxShareFindings = 5;
constexpr Duration kLossWarningTime = Duration::Seconds(3600);

constexpr Duration kUnknownTime = Duration::Seconds(30);
constexpr Duration kStuckTime = Duration::Seconds(120);
constexpr Duration kStuckTimeWithLocks = Duration::Seconds(900);

constexpr size_t kMaxFurtherNames = 50;

// The health findings for one kind of problem. Only the first few groups get their own finding.
struct FindingsByGroup {
  std::map<std::string, v1::HealthFinding> detailed;
  std::set<std::string> further_groups;
};

v1::HealthFinding DeadLettersFail(const ShareStatus& status) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_DEAD_LETTERS_FAIL);
  finding.set_what(
      absl::StrCat("share group ", Printable(status.group), " cannot write its dead letters"));
  finding.set_cause(status.partition.dead_letter_problem());
  finding.set_next_step(
      "Start a worker, repair the topic for dead letters, or change "
      "errors.deadletterqueue.topic.name of the "
      "group. The failed records wait, and the group stops when too many of them wait");
  return finding;
}

v1::HealthFinding RecordsDeleted(const ShareStatus& status) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_SHARE_RECORDS_DELETED);
  finding.set_is_warning(true);
  finding.set_what(absl::StrCat("records were deleted before share group ", Printable(status.group),
                                " had finished them"));
  finding.set_cause("retention, compaction or an operator has removed them from the log");
  finding.set_next_step(
      "'conclave group describe' shows their number. Start more workers, or give the topic a "
      "longer retention. If nobody needs the group, delete it");
  return finding;
}

v1::HealthFinding RecordsDiscarded(const ShareStatus& status) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_SHARE_RECORDS_DISCARDED);
  finding.set_is_warning(true);
  finding.set_what(absl::StrCat("share group ", Printable(status.group), " has discarded records"));
  finding.set_cause(
      "they were rejected or failed too often, and the group had no topic for dead letters");
  finding.set_next_step(
      "'conclave group describe' shows their number. To keep such records, run "
      "'conclave queue create GROUP --topic TOPIC'");
  return finding;
}

void AddToFinding(const ShareStatus& status, v1::HealthFinding (*create)(const ShareStatus&),
                  FindingsByGroup& findings) {
  if (!findings.detailed.contains(status.group)) {
    if (findings.detailed.size() == kMaxShareFindings) {
      findings.further_groups.insert(status.group);
      return;
    }
    findings.detailed[status.group] = create(status);
  }
  auto& topics = *findings.detailed[status.group].mutable_partitions();
  if (topics.empty() || topics.rbegin()->topic() != status.partition.topic())
    topics.Add()->set_topic(status.partition.topic());
  topics.rbegin()->add_partitions(status.partition.partition());
}

// Returns one finding for all `groups` that have the same kind of problem as `example`.
v1::HealthFinding FurtherGroups(const std::set<std::string>& groups,
                                const v1::HealthFinding& example) {
  v1::HealthFinding finding;
  finding.set_problem(example.problem());
  finding.set_is_warning(example.is_warning());
  finding.set_what(absl::StrCat(
      groups.size(), groups.size() == 1 ? " more share group has" : " more share groups have",
      " a problem like this one: ", example.what()));
  std::string names;
  for (size_t count = 0; const std::string& group : groups) {
    if (count == kMaxFurtherNames) {
      absl::StrAppend(&names, ", and ", groups.size() - count, " more");
      break;
    }
    absl::StrAppend(&names, count++ == 0 ? "" : ", ", Printable(group));
  }
  finding.set_cause("health shows the details of only a few groups. It leaves out " + names);
  finding.set_next_step("Run 'conclave group describe' for these groups");
  return finding;
}

v1::HealthFinding GroupIsStuck(const ShareStatus& status) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_SHARE_GROUP_STUCK);
  finding.set_is_warning(true);
  finding.set_what(
      absl::StrCat("share group ", Printable(status.group), " does not start its waiting records"));
  if (status.partition.is_full()) {
    finding.set_cause("too many records wait for a retry or for a dead letter");
    finding.set_next_step(
        "Repair what makes the jobs fail. To retry them sooner, lower share.retry.backoff.ms of "
        "the group; or raise share.partition.max.unfinished.records");
  } else {
    finding.set_cause(status.has_members ? "its workers hang, fail all jobs, run very long jobs, "
                                           "or do not read this topic; or an open "
                                           "transaction holds the records back"
                                         : "it has no worker");
    finding.set_next_step(
        "Start a worker, or read the logs of the workers. If nobody needs the group, delete it");
  }
  return finding;
}

v1::HealthFinding GroupIsUnknown(const ShareStatus& status) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_SHARE_GROUP_STUCK);
  finding.set_is_warning(true);
  finding.set_what(absl::StrCat("the coordinator cannot check whether share group ",
                                Printable(status.group), " makes progress"));
  finding.set_cause(status.partition.error().message());
  finding.set_next_step(
      "Check the leaders of these partitions. If the cluster has very many share groups, delete "
      "those that nobody needs");
  return finding;
}

// Health already has a finding for a partition without a leader.
bool IsUnknown(const ShareStatus& status) {
  return status.partition.has_error() &&
         status.partition.error().code() != v1::LEADER_NOT_AVAILABLE;
}

}  // namespace

void ShareGroupHealth::Total::Set(int64_t next, MonotonicTime now) {
  if (std::exchange(value, next) < next) grown_at = now;
}

bool ShareGroupHealth::Total::HasGrownRecently(MonotonicTime now) const {
  return grown_at && now < *grown_at + kLossWarningTime;
}

void ShareGroupHealth::Watch(const std::string& group, const PartitionId& id,
                             const share::Totals& totals) {
  losses_.try_emplace({group, id}, Losses{{totals.deleted}, {totals.discarded}, /*is_new=*/true});
}

void ShareGroupHealth::Update(const std::vector<ShareStatus>& statuses, MonotonicTime now) {
  auto earlier = std::exchange(losses_, {});
  for (auto& [key, losses] : earlier) {
    if (std::exchange(losses.is_new, false)) losses_[key] = losses;
  }
  UpdateActivities(statuses, now);
  FindingsByGroup stuck;
  FindingsByGroup failing;
  FindingsByGroup losing;
  FindingsByGroup discarding;
  FindingsByGroup unknown;
  for (const ShareStatus& status : statuses) {
    if (!status.partition.dead_letter_problem().empty())
      AddToFinding(status, DeadLettersFail, failing);
    if (IsStuck(status, now)) AddToFinding(status, GroupIsStuck, stuck);
    const std::pair key(status.group, PartitionIdIn(status.partition));
    const auto known = earlier.find(key);
    Losses& losses = losses_[key] = known == earlier.end()
                                        ? Losses{{status.stored_deleted}, {status.stored_discarded}}
                                        : known->second;
    if (!status.partition.has_error()) {
      losses.deleted.Set(status.partition.totals().deleted(), now);
      losses.discarded.Set(status.partition.totals().discarded(), now);
    }
    losses.unknown_since =
        IsUnknown(status) ? std::optional(losses.unknown_since.value_or(now)) : std::nullopt;
    if (losses.unknown_since && now >= *losses.unknown_since + kUnknownTime)
      AddToFinding(status, GroupIsUnknown, unknown);
    if (losses.deleted.HasGrownRecently(now)) AddToFinding(status, RecordsDeleted, losing);
    if (losses.discarded.HasGrownRecently(now)) AddToFinding(status, RecordsDiscarded, discarding);
  }
  findings_.clear();
  for (FindingsByGroup* findings : {&failing, &losing, &discarding, &stuck, &unknown}) {
    for (auto& [name, finding] : findings->detailed) findings_.push_back(std::move(finding));
    if (!findings->further_groups.empty())
      findings_.push_back(FurtherGroups(findings->further_groups, findings_.back()));
  }
}

void ShareGroupHealth::UpdateActivities(const std::vector<ShareStatus>& statuses,
                                        MonotonicTime now) {
  const auto earlier = std::exchange(activities_, {});
  for (const ShareStatus& status : statuses) {
    Activity& activity = activities_[{status.group, status.partition.topic()}];
    const v1::ShareTotals& totals = status.partition.totals();
    // Only a change of the sum matters, and the remainders keep it from overflowing.
    for (const int64_t count : {totals.accepted(), totals.dead_letters(), totals.discarded()})
      activity.handled += count % INT32_MAX;
    activity.has_waiting |= status.partition.waiting() > 0;
    activity.has_locks |= status.partition.locked() > 0;
  }
  std::erase_if(activities_, [](const auto& entry) { return !entry.second.has_waiting; });
  for (auto& [key, activity] : activities_) {
    const auto known = earlier.find(key);
    activity.since = known != earlier.end() && known->second.handled == activity.handled
                         ? known->second.since
                         : now;
  }
}

bool ShareGroupHealth::IsStuck(const ShareStatus& status, MonotonicTime now) const {
  // The workers of a copied queue run at the source. A worker here would repeat their jobs.
  if (status.is_copy && !status.has_members) return false;
  const v1::SharePartitionDescription& partition = status.partition;
  if (partition.is_full() && partition.delayed() + partition.archiving() > partition.locked())
    return true;
  if (partition.waiting() <= 0) return false;
  const Activity& activity = activities_.at({status.group, partition.topic()});
  return now >= activity.since + (activity.has_locks ? kStuckTimeWithLocks : kStuckTime);
}

}  // namespace conclave::broker
