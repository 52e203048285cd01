#include "controller/server/cluster_methods.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/controller_methods.h"
#include "controller/balance/balance_status.h"
#include "controller/bucket/bucket_status.h"
#include "controller/core/health/health.h"
#include "controller/core/health/quorum_health.h"
#include "controller/core/health/stop_check.h"
#include "controller/core/placement/rack_rule.h"
#include "controller/link/link_status.h"
#include "controller/security/security_health.h"
#include "controller/server/connection_survey.h"
#include "controller/server/method_registrar.h"
#include "controller/server/quorum_requests.h"
#include "controller/server/survey.h"
#include "controller/settings/expiry_settings.h"
#include "controller/settings/setting_descriptions.h"
#include "controller/settings/setting_health.h"
#include "controller/upgrade/upgrade_step.h"
#include "controller/upgrade/version_health.h"

namespace conclave::controller {

namespace {

v1::GetHealthResponse HealthFrom(LeaderRole& leader, Duration silence, const BrokerAnswers& brokers,
                                 const BrokerAnswers& fenced,
                                 const ControllerAnswers& controllers) {
  const MetadataImage& image = leader.core().committed();
  v1::GetHealthResponse health = AssessHealth(
      {image, leader.core().reports(), leader.core().FencedReasons(), leader.DescribeQuorum(),
       silence, brokers, leader.core().other_histories(), controllers, fenced});
  for (const auto& findings :
       {FindBalanceProblems(leader.balancer().status()), FindRackProblems(image),
        FindSettingProblems(image), FindUnequalExpiry(image, brokers),
        FindBucketProblems(image, brokers), FindLinkProblems(image, brokers),
        FindSecurityProblems(image.security(), brokers, controllers),
        FindVersionProblems(
            image, ListNodeVersions(image, leader.DescribeQuorum(), brokers, controllers))}) {
    health.mutable_findings()->Add(findings.begin(), findings.end());
  }
  return health;
}

void GetHealth(LeaderRole& leader, Duration silence, Responder<v1::GetHealthResponse> respond) {
  struct Surveys {
    BrokerAnswers brokers;
    BrokerAnswers fenced;
    ControllerAnswers controllers;
    std::vector<v1::HealthFinding> connections;
    int running = 3;
  };
  const auto all = std::make_shared<Surveys>();
  auto finish_one = [&leader, silence, respond, all]() mutable {
    if (--all->running > 0) return;
    if (!leader.core().active()) return respond(leader.NotController());
    auto health = HealthFrom(leader, silence, all->brokers, all->fenced, all->controllers);
    health.mutable_findings()->Add(all->connections.begin(), all->connections.end());
    respond(std::move(health));
  };
  // The surveys run at the same time, because each may have to wait for a dead machine.
  const MetadataImage& image = leader.core().committed();
  AskFencedBrokers(image, leader.transport(), leader.executor(), [=](BrokerAnswers fenced) mutable {
    all->fenced = std::move(fenced);
    finish_one();
  });
  AskAllNodes(
      image, leader.DescribeQuorum(), leader.transport(), leader.executor(),
      [=](const BrokerAnswers& brokers, const ControllerAnswers& controllers) mutable {
        all->brokers = brokers;
        all->controllers = controllers;
        finish_one();
      },
      /*with_settings=*/true);
  FindConnectionProblems(image, leader.DescribeQuorum(), leader.transport(), leader.executor())
      .Then([=](std::vector<v1::HealthFinding> findings) mutable {
        all->connections = std::move(findings);
        finish_one();
      });
}

void SurveySettings(LeaderRole& leader, const v1::DescribeSettingsRequest&,
                    Responder<v1::DescribeSettingsResponse> respond) {
  const auto describe = [&leader, respond](const BrokerAnswers& brokers,
                                           const ControllerAnswers& controllers) {
    leader.ReleaseOnceConfirmed(
        [&leader, respond = respond, brokers, controllers](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          respond(DescribeSettings(leader.core().committed(), leader.DescribeQuorum(), brokers,
                                   controllers));
        });
  };
  AskAllNodes(leader.core().committed(), leader.DescribeQuorum(), leader.transport(),
              leader.executor(), describe, /*with_settings=*/true);
}

// Checks whether the quorum or any partition needs the node, adds that to `response`, and responds.
void FinishStopCheck(LeaderRole& leader, Duration silence, const v1::CheckStopRequest& request,
                     v1::CheckStopResponse response, Responder<v1::CheckStopResponse> respond) {
  const auto answer = [response](absl::StatusOr<std::vector<v1::HealthFinding>> obstacles)
      -> absl::StatusOr<v1::CheckStopResponse> {
    if (!obstacles.ok()) return obstacles.status();
    v1::CheckStopResponse all = response;
    all.mutable_obstacles()->Add(obstacles->begin(), obstacles->end());
    return all;
  };
  if (request.has_controller_id()) {
    return AskControllers(
        leader.DescribeQuorum(), {}, leader.transport(), leader.executor(),
        [&leader, silence, answer, node = NodeId(request.controller_id()),
         respond](const ControllerAnswers& answers) mutable {
          if (!leader.core().active()) return respond(leader.NotController());
          respond(answer(FindObstaclesToStop(leader.DescribeQuorum(), node, silence, answers)));
        });
  }
  AskBrokers(
      leader.core().committed(), leader.transport(), leader.executor(),
      [&leader, answer, broker = BrokerId(request.broker_id()),
       respond](const BrokerAnswers& answers) mutable {
        if (!leader.core().active()) return respond(leader.NotController());
        std::set<BrokerId> away;
        for (const auto& [id, described] : answers) {
          if (!described.ok() || std::ranges::any_of(described->directories(),
                                                     &v1::DirectoryDescription::has_hung_recently))
            away.insert(id);
        }
        respond(answer(FindObstaclesToStop(leader.core().committed(), broker, away)));
      });
}

void CheckStop(LeaderRole& leader, Duration silence, const v1::CheckStopRequest& request,
               Responder<v1::CheckStopResponse> respond) {
  if (!request.has_controller_id() && !request.has_broker_id()) {
    return respond(
        MakeError(v1::INVALID_REQUEST, "the request names neither a broker nor a controller"));
  }
  FindConnectionObstacles(leader.core().committed(), leader.DescribeQuorum(), request,
                          leader.transport(), leader.executor())
      .Then([&leader, silence, request, respond](std::vector<v1::HealthFinding> found) mutable {
        if (!leader.core().active()) return respond(leader.NotController());
        v1::CheckStopResponse response;
        response.mutable_obstacles()->Add(found.begin(), found.end());
        FinishStopCheck(leader, silence, request, std::move(response), std::move(respond));
      });
}

void UpgradeCluster(LeaderRole& leader, const v1::UpgradeClusterRequest& request,
                    Responder<v1::UpgradeClusterResponse> respond) {
  // A running observer may become a voter, so the upgrade treats it like a voter.
  const auto members = [&leader] {
    v1::DescribeQuorumResponse quorum = leader.DescribeQuorum();
    for (const v1::QuorumMember& observer : quorum.observers()) {
      if (observer.state() != v1::QUORUM_MEMBER_STATE_UNREACHABLE) *quorum.add_voters() = observer;
    }
    return quorum;
  };
  AskAllNodes(leader.core().committed(), members(), leader.transport(), leader.executor(),
              [&leader, request, respond, members](const BrokerAnswers& brokers,
                                                   const ControllerAnswers& controllers) mutable {
                if (!leader.core().active()) return respond(leader.NotController());
                const MetadataImage& image = leader.core().speculative();
                leader.Answer(ToAnyChange(PlanUpgradeStep(
                                  image, ListNodeVersions(image, members(), brokers, controllers),
                                  request, leader.Now())),
                              std::move(respond));
              });
}

// Returns the handler for a function of quorum_requests.h. The function runs one heartbeat after
// the request has arrived, so that it notices a controller that has just died.
template <class Step>
auto QuorumStep(raft::RaftNode& raft, Duration heartbeat_interval, Step step) {
  return [&raft, heartbeat_interval, step](LeaderRole& leader, auto request, auto respond) {
    const auto take_step = [&leader, &raft, step, request, respond,
                            arrival = leader.Now().time](absl::Status current) mutable {
      if (!current.ok()) return respond(current);
      if (raft.core().role() != raft::Role::kLeader) return respond(leader.NotController());
      respond(step(raft, request, arrival));
    };
    leader.executor().PostAfter(heartbeat_interval,
                                [&leader, take_step] { leader.ReleaseOnceConfirmed(take_step); });
  };
}

// Returns the running observer that `request` makes a voter, or nullopt.
std::optional<v1::QuorumMember> FindNewVoter(const LeaderRole& leader,
                                             const v1::ChangeVotersRequest& request) {
  const v1::DescribeQuorumResponse quorum = leader.DescribeQuorum();
  for (const v1::QuorumMember& observer : quorum.observers()) {
    if (observer.node_id() == request.add().node_id() &&
        observer.directory_id() == request.add().directory_id() &&
        observer.state() != v1::QUORUM_MEMBER_STATE_UNREACHABLE)
      return observer;
  }
  return std::nullopt;
}

// Returns the answer to `request` if the version of the new voter is too old or unknown. Such a
// controller copies an uncommitted upgrade like any other entry, and ends when it is committed.
std::optional<absl::StatusOr<v1::ChangeVotersResponse>> CheckNewVoter(
    LeaderRole& leader, const v1::ChangeVotersRequest& request, const ControllerAnswers& answers) {
  if (!leader.core().active()) return leader.NotController();
  const std::optional<v1::QuorumMember> added = FindNewVoter(leader, request);
  if (!added) return std::nullopt;
  const std::string name = absl::StrCat("controller ", added->node_id());
  const auto answer = answers.find(added->endpoint());
  if (answer == answers.end() || !answer->second.ok() ||
      answer->second->node_id() != added->node_id()) {
    v1::ChangeVotersResponse response;
    response.set_waiting_for("the new " + name + " does not answer the active controller");
    return response;
  }
  const absl::Status supported = Release::FromProto(answer->second->version().release())
                                     .CheckSupports(leader.core().speculative().required_level(),
                                                    name + " cannot become a voter: the cluster");
  if (supported.ok()) return std::nullopt;
  return supported;
}

// Returns the handler of ChangeVoters. It first asks the new voter for its version.
auto VoterChangeHandler(raft::RaftNode& raft, Duration heartbeat_interval) {
  return [&raft, heartbeat_interval](LeaderRole& leader, auto request, auto respond) {
    const auto change = [&leader, &raft, heartbeat_interval, request,
                         respond](const ControllerAnswers& answers) {
      const auto step = [&leader, answers](raft::RaftNode& node, const auto& asked,
                                           MonotonicTime arrival) {
        const auto obstacle = CheckNewVoter(leader, asked, answers);
        return obstacle ? *obstacle : ChangeVoters(node, asked, arrival);
      };
      QuorumStep(raft, heartbeat_interval, step)(leader, request, respond);
    };
    v1::DescribeQuorumResponse surveyed = leader.DescribeQuorum();
    surveyed.clear_voters();
    if (const auto added = FindNewVoter(leader, request)) *surveyed.add_voters() = *added;
    AskControllers(surveyed, {}, leader.transport(), leader.executor(), change);
  };
}

void AddHealthMethods(MethodRegistrar& methods, Duration silence) {
  using enum MethodRegistrar::Callers;
  methods.Add(
      admin_methods::kGetHealth, kSameQuorum,
      [silence](LeaderRole& leader, const auto&, auto respond) {
        leader.ReleaseOnceConfirmed([&leader, silence, respond](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          GetHealth(leader, silence, std::move(respond));
        });
      });
  methods.Add(admin_methods::kCheckStop, kSameHistory,
              [silence](LeaderRole& leader, auto request, auto respond) {
                const auto check = [&leader, silence, request,
                                    respond](absl::Status current) mutable {
                  if (!current.ok()) return respond(current);
                  CheckStop(leader, silence, request, std::move(respond));
                };
                // A node that has just died must be noticed first.
                leader.executor().PostAfter(
                    silence, [&leader, check] { leader.ReleaseOnceConfirmed(check); });
              });
}

}  // namespace

void AddClusterMethods(MethodTable& table, LeaderRole& leader, raft::RaftNode& raft,
                       Duration heartbeat_interval) {
  using enum MethodRegistrar::Callers;
  MethodRegistrar methods(table, leader);
  AddHealthMethods(methods, VoterSilence(heartbeat_interval));
  methods.Add(admin_methods::kDescribeSettings, kSameHistory, &SurveySettings);
  methods.Add(admin_methods::kUpgradeCluster, kSameHistory, &UpgradeCluster);
  methods.Add(admin_methods::kChangeVoters, kSameHistory,
              VoterChangeHandler(raft, heartbeat_interval));
  methods.Add(admin_methods::kTransferLeader, kSameHistory,
              QuorumStep(raft, heartbeat_interval, &TransferLeader));
  methods.Add(controller_methods::kReportReferral, kSameHistory,
              [](LeaderRole& role, const auto& request, auto respond) {
                role.OnReferral(NodeId(request.node_id()), BrokerId(request.broker_id()));
                respond(v1::ReportReferralResponse());
              });
  methods.Add(admin_methods::kDescribeQuorum, kSameQuorum,
              [&raft](LeaderRole& role, const auto&, auto respond) {
                const auto known = raft.core().leader();
                // Only the leader knows the positions of the other members. If there is no leader,
                // each controller answers with what it knows.
                if (known && known != raft.core().self()) return respond(role.NotController());
                respond(role.DescribeQuorum());
              });
}

}  // namespace conclave::controller
