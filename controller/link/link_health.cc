#include "controller/link/link_health.h"

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/copy_reports.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::controller {
namespace {

constexpr int64_t kBehindMs = 60'000;

v1::HealthFinding& AddLinkFinding(v1::LinkStatus& status, v1::HealthProblem problem,
                                  const std::string& what, const std::string& cause,
                                  const std::string& next_step) {
  v1::HealthFinding& finding = *status.add_findings();
  finding.set_problem(problem);
  finding.set_what(absl::StrCat("Link ", status.link().name(), " ", what));
  finding.set_cause(cause);
  finding.set_next_step(next_step);
  return finding;
}

std::string LinkCommand(const v1::LinkStatus& status, const char* verb) {
  return absl::StrCat("'conclave link ", verb, " ", status.link().name(), "'");
}

// Returns false if no partition has this state.
bool AddPartitionFinding(v1::LinkStatus& status, v1::LinkedTopicStatus::State state) {
  const bool is_stopped = state == v1::LinkedTopicStatus::STOPPED;
  v1::HealthFinding* finding = nullptr;
  for (const v1::LinkedTopicStatus& topic : status.topics()) {
    v1::TopicPartitions listed;
    listed.set_topic(topic.name());
    for (const v1::LinkedTopicStatus::Partition& partition : topic.partitions()) {
      if (partition.state() != state ||
          (!is_stopped && partition.report().failing_ms() < kLinkFailingMs))
        continue;
      listed.add_partitions(partition.partition());
      if (finding != nullptr) continue;
      finding = &AddLinkFinding(
          status, is_stopped ? v1::HEALTH_PROBLEM_LINK_STOPPED : v1::HEALTH_PROBLEM_LINK_FAILS,
          is_stopped ? "has stopped copying some partitions."
                     : "cannot copy some partitions, and keeps trying.",
          absl::StrCat(topic.name(), "-", partition.partition(), ": ", partition.problem()),
          LinkCommand(status, "status") +
              " shows the reason for each partition; see docs/migration.md.");
      finding->set_lasts(is_stopped);
    }
    if (!listed.partitions().empty()) *finding->add_partitions() = std::move(listed);
  }
  return finding != nullptr;
}

void AddLateWriteFindings(v1::LinkStatus& status) {
  for (const v1::LateWrites& late : status.sync().late_writes()) {
    std::string cause = late.was_forced()
                            ? "The promotion was forced before they were copied, or a producer "
                              "still writes to the source. The first of them may have arrived here "
                              "during the promotion, so compare them."
                            : "A producer has written to the source after the promotion.";
    if (!late.writers().empty())
      absl::StrAppend(&cause, " There, ", absl::StrJoin(late.writers(), "; "), ".");
    v1::HealthFinding& finding = AddLinkFinding(
        status, v1::HEALTH_PROBLEM_LINK_SOURCE_WRITTEN,
        absl::StrCat("does not copy topic ", late.topic(),
                     " after the promotion, but the source has records that were not copied."),
        cause,
        "Stop all producers at the source, and send the missing records here. Then "
        "end this report with " +
            LinkCommand(status, "delete") + ".");
    finding.set_lasts(true);
    finding.set_is_warning(late.was_forced());
  }
}

// After a link has promoted all its topics, its report lists only the groups whose offsets are
// higher at the source than in this cluster.
void AddLateReaderFinding(v1::LinkStatus& status) {
  if (status.sync().groups().empty()) return;
  AddLinkFinding(status, v1::HEALTH_PROBLEM_LINK_OMITS,
                 absl::StrCat("has promoted its topics, but group ", status.sync().groups(0).name(),
                              " has read further at the source than here."),
                 "A consumer has continued at the source, or the group was rewound here.",
                 "Stop the consumers at the source. To avoid repeats, set the offsets here with "
                 "'conclave offsets set'. " +
                     LinkCommand(status, "status") + " lists all such groups.")
      .set_is_warning(true);
}

// This is only a warning, because the source of a finished link may have been shut down.
void AddBlindWatchFinding(v1::LinkStatus& status) {
  const bool fails = status.sync().failing_ms() >= kLinkFailingMs;
  if (!fails && status.sync().omissions().empty()) return;
  AddLinkFinding(status, v1::HEALTH_PROBLEM_LINK_OMITS,
                 "cannot see whether producers still write to its source.",
                 fails ? status.sync().problem() : status.sync().omissions(0),
                 "If the source is out of use, run " + LinkCommand(status, "delete") + ".")
      .set_is_warning(true);
}

}  // namespace

void AddLinkFindings(v1::LinkStatus& status) {
  AddLateWriteFindings(status);
  if (status.link().is_finished()) {
    // The broker keeps reporting a consistent cut until it learns that the last topic was promoted.
    if (!status.sync().has_cut()) AddLateReaderFinding(status);
    return AddBlindWatchFinding(status);
  }
  const bool has_stopped = AddPartitionFinding(status, v1::LinkedTopicStatus::STOPPED);
  const bool fails = AddPartitionFinding(status, v1::LinkedTopicStatus::FAILING);
  if (!fails && status.sync().failing_ms() >= kLinkFailingMs) {
    AddLinkFinding(status, v1::HEALTH_PROBLEM_LINK_FAILS,
                   "cannot follow the topics, ACLs or groups of its source.",
                   status.sync().problem(),
                   "Check the source and the link's permissions there with 'conclave link check'.");
  }
  if (status.link().settings().is_paused()) {
    AddLinkFinding(status, v1::HEALTH_PROBLEM_LINK_BEHIND, "is paused.",
                   "An operator or a recovery of the quorum has paused it.",
                   "Run " + LinkCommand(status, "resume") +
                       " before the source deletes records that are not copied.")
        .set_is_warning(true);
  } else if (!has_stopped && !fails && status.progress().lag_ms() > kBehindMs) {
    AddLinkFinding(
        status, v1::HEALTH_PROBLEM_LINK_BEHIND,
        absl::StrCat("is at least ", status.progress().lag_ms() / 1000, " s behind its source."),
        "The first copy has not finished, the source has an open transaction, or the link is "
        "slower than the producers.",
        "Watch " + LinkCommand(status, "status") +
            ". If the lag grows, check the link's rate limit and the network.")
        .set_is_warning(true);
  } else if (const v1::CutReport& cut = status.sync().cut();
             !has_stopped && !fails && cut.is_behind() && !cut.held_back_by().empty()) {
    AddLinkFinding(
        status, v1::HEALTH_PROBLEM_LINK_BEHIND,
        absl::StrCat("has copied no new offsets of groups for ", cut.age_ms() / 1000, " s."),
        "The next consistent cut waits for " + cut.held_back_by() + ".",
        "Find the reason with " + LinkCommand(status, "status") +
            ", or use 'conclave link alter --exclude-from-cut'.")
        .set_is_warning(true);
  }
  if (!status.sync().omissions().empty()) {
    AddLinkFinding(status, v1::HEALTH_PROBLEM_LINK_OMITS,
                   "does not copy everything that it selects.", status.sync().omissions(0),
                   LinkCommand(status, "status") + " lists all omissions.")
        .set_is_warning(true);
  }
}

}  // namespace conclave::controller
