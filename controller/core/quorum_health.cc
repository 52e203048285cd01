#include "controller/core/quorum_health.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"

namespace conclave::controller {
namespace {

bool IsDown(const v1::QuorumMember& voter, Duration silence) {
  return !voter.has_last_contact_ms() || voter.last_contact_ms() > silence.milliseconds();
}

bool IsBehind(const v1::DescribeQuorumResponse& quorum, const v1::QuorumMember& voter) {
  return voter.state() == v1::QUORUM_MEMBER_STATE_COPYING_SNAPSHOT ||
         voter.last_index() + kVoterLag < quorum.commit_index();
}

int Majority(const v1::DescribeQuorumResponse& quorum) { return quorum.voters_size() / 2 + 1; }

v1::HealthFinding Finding(const v1::QuorumMember& voter, v1::HealthProblem problem,
                          const std::string& what, std::string cause, std::string next_step) {
  v1::HealthFinding finding;
  finding.set_problem(problem);
  finding.set_controller_id(voter.node_id());
  finding.set_what(
      absl::StrCat("controller ", voter.node_id(), " (", voter.endpoint(), ") ", what));
  finding.set_cause(std::move(cause));
  finding.set_next_step(std::move(next_step));
  return finding;
}

std::string Silence(const v1::QuorumMember& voter) {
  if (!voter.has_last_contact_ms()) {
    return "it has not answered the active controller since that became active";
  }
  return absl::StrCat("it has not answered the active controller for ",
                      voter.last_contact_ms() / 1000, " s");
}

// Returns the next step for a voter that does not answer.
std::string AdviceFor(const v1::DescribeQuorumResponse& quorum, const v1::QuorumMember& voter) {
  for (const v1::QuorumMember& observer : quorum.observers()) {
    if (observer.node_id() != voter.node_id()) continue;
    return absl::StrCat(
        "A controller with this id runs on another directory. To use that one, run 'conclave "
        "quorum replace-voter ",
        voter.node_id(), "'");
  }
  return "Start it, or read its log if it is running. If its disk is lost, see 'conclave quorum "
         "replace-voter --help'";
}

}  // namespace

std::vector<v1::HealthFinding> FindQuorumProblems(const v1::DescribeQuorumResponse& quorum,
                                                  Duration silence) {
  const auto& voters = quorum.voters();
  const auto working =
      std::count_if(voters.begin(), voters.end(),
                    [silence](const v1::QuorumMember& voter) { return !IsDown(voter, silence); });
  const char* const warning =
      working <= Majority(quorum)
          ? ". If one more controller fails, topics and brokers cannot be changed, and partitions "
            "get no new leaders"
          : "";
  std::vector<v1::HealthFinding> findings;
  for (const v1::QuorumMember& voter : voters) {
    if (IsDown(voter, silence)) {
      findings.push_back(Finding(voter, v1::HEALTH_PROBLEM_CONTROLLER_DOWN, "does not answer",
                                 Silence(voter), AdviceFor(quorum, voter) + warning));
    } else if (IsBehind(quorum, voter)) {
      findings.push_back(Finding(
          voter, v1::HEALTH_PROBLEM_CONTROLLER_BEHIND, "is behind",
          absl::StrCat("its log ends at entry ", voter.last_index(), ", but ",
                       quorum.commit_index(), " entries are committed"),
          "Wait while it copies the missing entries. If their number does not shrink, check its "
          "disk and its network"));
    }
  }
  return findings;
}

absl::StatusOr<std::vector<v1::HealthFinding>> FindObstaclesToStop(
    const v1::DescribeQuorumResponse& quorum, NodeId node, Duration silence) {
  int others = 0;
  const v1::QuorumMember* stopped = nullptr;
  std::string away;
  for (const v1::QuorumMember& voter : quorum.voters()) {
    if (voter.node_id() == node.value()) {
      stopped = &voter;
    } else if (!IsDown(voter, silence) && !IsBehind(quorum, voter)) {
      ++others;
    } else {
      absl::StrAppend(&away, away.empty() ? "; not ready: controller " : ", ", voter.node_id());
    }
  }
  if (stopped == nullptr) {
    for (const v1::QuorumMember& observer : quorum.observers()) {
      // Observers have no vote, so nothing depends on them.
      if (observer.node_id() == node.value()) return std::vector<v1::HealthFinding>();
    }
    return MakeError(v1::INVALID_REQUEST, absl::StrCat("there is no controller ", node.value(),
                                                       "; see 'conclave quorum status'"));
  }
  if (others >= Majority(quorum)) return std::vector<v1::HealthFinding>();
  return std::vector<v1::HealthFinding>{Finding(
      *stopped, v1::HEALTH_PROBLEM_CONTROLLER_DOWN, "is needed for the majority of the controllers",
      absl::StrCat("only ", others, " of the ", quorum.voters_size(),
                   " controllers would remain, but ", Majority(quorum), " are needed", away),
      quorum.voters_size() < 3
          ? "A cluster with fewer than three controllers cannot change its metadata "
            "while one of them is stopped"
          : "Start the other controllers first, and wait until 'conclave cluster "
            "health' does not list them any more")};
}

}  // namespace conclave::controller
