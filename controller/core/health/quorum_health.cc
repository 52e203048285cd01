#include "controller/core/health/quorum_health.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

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
    if (observer.node_id() != voter.node_id() ||
        observer.state() == v1::QUORUM_MEMBER_STATE_UNREACHABLE)
      continue;
    return absl::StrCat(
        "A controller with this id runs on another directory. To use that one, run 'conclave "
        "quorum replace-voter ",
        voter.node_id(), "'");
  }
  return "Start it, or read its log if it is running. If its disk is lost, see 'conclave quorum "
         "replace-voter --help'";
}

// Returns why a voter counts as down; empty if it works. A voter that has only just stopped has not
// been silent for long, but it does not answer a direct request.
std::string WhyDown(const v1::QuorumMember& voter, Duration silence,
                    const ControllerAnswers& answers) {
  if (IsDown(voter, silence)) return Silence(voter);
  const auto answer = answers.find(voter.endpoint());
  if (answer == answers.end() || answer->second.ok()) return "";
  return std::string(answer->second.status().message());
}

// Returns the problem that a voter has reported about its disk; empty if there is none.
std::string DiskProblem(const v1::QuorumMember& voter, const ControllerAnswers& answers) {
  const auto answer = answers.find(voter.endpoint());
  return answer != answers.end() && answer->second.ok() ? answer->second->disk_problem() : "";
}

void AddDiskProblem(const v1::QuorumMember& voter, const ControllerAnswers& answers,
                    std::vector<v1::HealthFinding>& findings) {
  const std::string problem = DiskProblem(voter, answers);
  if (problem.empty()) return;
  findings.push_back(Finding(
      voter, v1::HEALTH_PROBLEM_CONTROLLER_DISK, "has a problem with its disk", problem,
      "Repair that disk, or free some space if it is full. Delete nothing in the data directory. A "
      "controller ends when it cannot write its log"));
}

void AddOtherQuorums(const v1::DescribeQuorumResponse& quorum, const ControllerAnswers& answers,
                     std::vector<v1::HealthFinding>& findings) {
  // A controller may have answered at several addresses.
  std::set<int32_t> seen;
  for (const auto& [endpoint, answer] : answers) {
    if (!answer.ok() || answer->quorum_id() == quorum.quorum_id()) continue;
    const auto is_it = [id = answer->node_id()](const v1::QuorumMember& member) {
      return member.node_id() == id;
    };
    // Without a leader, a controller that has just started cannot know the id of its quorum.
    const bool is_unknown = answer->quorum_id().empty();
    if (is_unknown && (std::ranges::any_of(quorum.voters(), is_it) ||
                       std::ranges::any_of(quorum.observers(), is_it))) {
      continue;
    }
    if (!seen.insert(answer->node_id()).second) continue;
    v1::QuorumMember other;
    other.set_node_id(answer->node_id());
    other.set_endpoint(endpoint);
    if (is_unknown) {
      findings.push_back(Finding(
          other, v1::HEALTH_PROBLEM_OTHER_QUORUM, "is running, but is no member of this quorum",
          "it is new, or it has started with its directory from before a recovery of the quorum",
          "If it is new, use 'conclave quorum add-voter'. Otherwise stop it, and see 'The quorum "
          "is lost' in docs/emergencies.md"));
      continue;
    }
    findings.push_back(Finding(
        other, v1::HEALTH_PROBLEM_OTHER_QUORUM, "belongs to another quorum of this cluster",
        "it has run with its old directory since the quorum was recovered or formatted again. "
        "Changes that it accepts do not reach the brokers of this quorum",
        "Stop it. To use it again, give it an empty directory; see 'The quorum is lost' in "
        "docs/emergencies.md"));
  }
}

}  // namespace

std::vector<v1::HealthFinding> FindQuorumProblems(const v1::DescribeQuorumResponse& quorum,
                                                  Duration silence,
                                                  const ControllerAnswers& answers) {
  const auto& voters = quorum.voters();
  const auto working = std::ranges::count_if(voters, [&](const v1::QuorumMember& voter) {
    return WhyDown(voter, silence, answers).empty();
  });
  const char* const warning =
      working <= Majority(quorum)
          ? ". If one more controller fails, topics and brokers cannot be changed, and partitions "
            "get no new leaders"
          : "";
  std::vector<v1::HealthFinding> findings;
  for (const v1::QuorumMember& voter : voters) {
    AddDiskProblem(voter, answers, findings);
    if (const std::string why = WhyDown(voter, silence, answers); !why.empty()) {
      findings.push_back(Finding(voter, v1::HEALTH_PROBLEM_CONTROLLER_DOWN, "does not answer", why,
                                 AdviceFor(quorum, voter) + warning));
    } else if (IsBehind(quorum, voter)) {
      findings.push_back(Finding(
          voter, v1::HEALTH_PROBLEM_CONTROLLER_BEHIND, "is behind",
          absl::StrCat("its log ends at entry ", voter.last_index(), ", but ",
                       quorum.commit_index(), " entries are committed"),
          "Wait while it copies the missing entries. If their number does not shrink, check its "
          "disk and its network"));
    }
  }
  AddOtherQuorums(quorum, answers, findings);
  return findings;
}

absl::StatusOr<std::vector<v1::HealthFinding>> FindObstaclesToStop(
    const v1::DescribeQuorumResponse& quorum, NodeId node, Duration silence,
    const ControllerAnswers& answers) {
  int others = 0;
  const v1::QuorumMember* stopped = nullptr;
  std::string away;
  for (const v1::QuorumMember& voter : quorum.voters()) {
    if (voter.node_id() == node.value()) {
      stopped = &voter;
    } else if (WhyDown(voter, silence, answers).empty() && !IsBehind(quorum, voter) &&
               DiskProblem(voter, answers).empty()) {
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
    return MakeError(v1::INVALID_REQUEST, "there is no controller ", node.value(),
                     "; see 'conclave quorum status'");
  }
  if (others >= Majority(quorum)) return std::vector<v1::HealthFinding>();
  return std::vector<v1::HealthFinding>{Finding(
      *stopped, v1::HEALTH_PROBLEM_CONTROLLER_DOWN, "is needed for the majority of the controllers",
      absl::StrCat("only ", others, " of the ", quorum.voters_size(),
                   " controllers would remain, but ", Majority(quorum), " are needed", away),
      quorum.voters_size() < 3
          ? "A cluster with fewer than three controllers cannot change its metadata "
            "while one of them is stopped"
          : "Start or repair the other controllers first, and wait until 'conclave cluster "
            "health' does not list them any more")};
}

}  // namespace conclave::controller
