// The controller's services. They map each method to a handler of ControllerCore and decide when
// its answer may be sent.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/security_methods.h"
#include "common/security/scram/scram_keys.h"
#include "controller/balance/balance_status.h"
#include "controller/balance/decommissions.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/health/describe.h"
#include "controller/core/health/health.h"
#include "controller/core/health/quorum_health.h"
#include "controller/core/health/stop_check.h"
#include "controller/core/placement/kafka_throttle.h"
#include "controller/core/placement/rack_rule.h"
#include "controller/core/recovery/history_check.h"
#include "controller/security/acl_changes.h"
#include "controller/security/quota_changes.h"
#include "controller/security/security_health.h"
#include "controller/security/user_changes.h"
#include "controller/server/controller_node.h"
#include "controller/server/handovers.h"
#include "controller/server/quorum_requests.h"
#include "controller/server/survey.h"
#include "controller/server/topic_permissions.h"
#include "controller/upgrade/batch_gate.h"
#include "controller/upgrade/upgrade_step.h"
#include "controller/upgrade/version_health.h"

namespace conclave::controller {
namespace {

// Returns an empty history, which every controller continues, if no broker has sent the request.
v1::BrokerHistory HistoryOf(const RequestContext& context) {
  v1::BrokerHistory history;
  if (!history.ParseFromString(context.broker_history)) history.Clear();
  return history;
}

// Returns true if the request can replace a working leader without its knowledge.
bool PlansElections(AnyMessage& request) {
  return request.As<v1::ElectLeadersRequest>() != nullptr ||
         request.As<v1::ReassignPartitionsRequest>() != nullptr;
}

template <class Response>
absl::StatusOr<Change<AnyMessage>> ToAnyChange(absl::StatusOr<Change<Response>> change) {
  if (!change.ok()) return change.status();
  return Change<AnyMessage>{std::move(change->batches),
                            AnyMessage::Of(std::move(change->response))};
}

}  // namespace

void ControllerNode::Answer(AnyChange change, AnyResponder respond) {
  if (!core_.active()) return respond(NotController());
  // A client may ask for something that the feature level does not allow yet.
  if (const absl::Status admitted =
          change.ok() ? AdmitBatches(change->batches, core_.speculative().feature_level())
                      : absl::OkStatus();
      !admitted.ok())
    return respond(admitted);
  if (change.ok() && !Append(change->batches)) {
    return respond(MakeError(v1::CONTROLLER_CHANGED,
                             "the controller lost its leadership before the change was committed. "
                             "The change may or may not take effect; check before you retry"));
  }
  const MetadataPosition newest = LastPosition();
  const bool changes = change.ok() && !change->batches.empty();
  if (auto* registered = changes ? change->response.As<v1::RegisterBrokerResponse>() : nullptr)
    CompleteResponse(newest.index, *registered);
  PendingReplies::Release release = [change = std::move(change),
                                     respond = std::move(respond)](absl::Status committed) mutable {
    if (!committed.ok()) return respond(committed);
    if (!change.ok()) return respond(change.status());
    respond(std::move(change->response));
  };
  // An error or an empty change may be based on uncommitted records, so the answer waits for them.
  // The answer also needs a proof that this controller is still the leader, because another
  // controller may have newer metadata. Without a batch whose commit proves that, a majority must
  // confirm the leadership first.
  if (!changes) {
    release = [this, release = std::move(release)](absl::Status committed) mutable {
      if (!committed.ok()) return release(std::move(committed));
      ReleaseOnceConfirmed(std::move(release));
    };
  }
  if (newest.index <= applied_index_) {
    release(absl::OkStatus());
  } else {
    pending_.Wait(newest, std::move(release));
  }
  ArmCoreTimer();
}

void ControllerNode::AnswerAfterHandovers(std::function<AnyChange()> plan, AnyResponder respond) {
  AnyChange first = plan();
  if (!first.ok() || Handovers::Find(core_.speculative(), first->batches).empty())
    return Answer(std::move(first), std::move(respond));
  const auto finish = [this, plan, respond](const Handovers& handovers) {
    if (!core_.active()) return Answer(NotController(), respond);
    AnyChange change = plan();
    const absl::Status ready =
        change.ok() ? handovers.CheckForOperator(core_.speculative(), change->batches)
                    : change.status();
    if (!ready.ok()) change = ready;
    Answer(std::move(change), respond);
  };
  Handovers::Prepare(core_.speculative(), first->batches, environment_.transport, executor_,
                     finish);
}

absl::Status ControllerNode::CheckCluster(const std::string& bytes) const {
  return bytes.empty() ? absl::OkStatus() : CheckClusterId(identity_.cluster_id, bytes);
}

absl::Status ControllerNode::CheckQuorum(const std::string& cluster_id,
                                         const RequestContext& context) const {
  RETURN_IF_ERROR(CheckCluster(cluster_id));
  return CheckNotReplaced(core_.committed(), HistoryOf(context));
}

absl::Status ControllerNode::CheckCaller(const std::string& cluster_id,
                                         const RequestContext& context) const {
  RETURN_IF_ERROR(CheckQuorum(cluster_id, context));
  if (!core_.active()) return NotController();
  return CheckSameHistory(core_.committed(), HistoryOf(context));
}

void ControllerNode::AddAnyChangeMethod(MethodTable& table, const AnyMethod& method,
                                        std::function<AnyChange(AnyMessage, Permissions&)> plan) {
  table.AnyUnary(
      method, executor_,
      [this, plan = std::move(plan)](AnyMessage request, RequestContext context,
                                     AnyResponder respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok()) {
          return respond(ours);
        }
        if (pending_.size() >= kMaxPendingRequests) {
          return respond(MakeError(
              v1::OVERLOADED,
              absl::StrCat("controller ", config_.node_id.value(), " has ", kMaxPendingRequests,
                           " changes waiting to be committed; retry in a moment")));
        }
        if (!PlansElections(request))
          return Answer(plan(std::move(request), *context.guard), std::move(respond));
        AnswerAfterHandovers(
            [plan, request, guard = context.guard] { return plan(request, *guard); },
            std::move(respond));
      });
}

template <class Request, class Response, class Handle>
void ControllerNode::AddChangeMethod(MethodTable& table, const Method<Request, Response>& method,
                                     Handle handle) {
  AddAnyChangeMethod(table, method, [this, handle](AnyMessage message, Permissions& permissions) {
    Request request = message.Take<Request>();
    if constexpr (requires { ScreenTopics(core_.speculative(), permissions, request); }) {
      const Screened<Response> screened = ScreenTopics(core_.speculative(), permissions, request);
      absl::StatusOr<Change<Response>> change = Change<Response>();
      if (!screened.denies_all) change = handle(request, Now());
      if (change.ok() && screened.add_denials) screened.add_denials(change->response);
      return ToAnyChange(std::move(change));
    } else {
      return ToAnyChange<Response>(handle(request, Now()));
    }
  });
}

void ControllerNode::AddAnyReadMethod(
    MethodTable& table, const AnyMethod& method,
    std::function<absl::StatusOr<AnyMessage>(AnyMessage, Permissions&)> read) {
  table.AnyUnary(
      method, executor_,
      [this, read = std::move(read)](AnyMessage request, RequestContext context,
                                     AnyResponder respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok()) {
          return respond(ours);
        }
        ReleaseOnceConfirmed([read, request = std::move(request), guard = context.guard,
                              respond = std::move(respond)](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          respond(read(std::move(request), *guard));
        });
      });
}

template <class Request, class Response, class Read>
void ControllerNode::AddReadMethod(MethodTable& table, const Method<Request, Response>& method,
                                   Read read) {
  AddAnyReadMethod(
      table, method,
      [read](AnyMessage message, Permissions& permissions) -> absl::StatusOr<AnyMessage> {
        const Request request = message.Take<Request>();
        absl::StatusOr<Response> response = read(request);
        if (!response.ok()) return response.status();
        if constexpr (requires { HideTopics(permissions, request, *response); })
          HideTopics(permissions, request, *response);
        return AnyMessage::Of(*std::move(response));
      });
}

void ControllerNode::AddAdminMethods(MethodTable& table) {
  AddChangeMethod(table, admin_methods::kCreateTopics,
                  [this](const v1::CreateTopicsRequest& request, controller::Now now) {
                    return core_.CreateTopics(request, Requester::kUser, now);
                  });
  AddChangeMethod(table, controller_methods::kCreateInternalTopics,
                  [this](const v1::CreateTopicsRequest& request, controller::Now now) {
                    return core_.CreateTopics(request, Requester::kCluster, now);
                  });
  AddChangeMethod(table, admin_methods::kDeleteTopics,
                  [this](const v1::DeleteTopicsRequest& request, controller::Now now) {
                    return core_.DeleteTopics(request, Requester::kUser, now);
                  });
  AddChangeMethod(table, admin_methods::kCreatePartitions,
                  [this](const v1::CreatePartitionsRequest& request, controller::Now now) {
                    return core_.CreatePartitions(request, now);
                  });
  AddChangeMethod(table, admin_methods::kReassignPartitions,
                  [this](const v1::ReassignPartitionsRequest& request, controller::Now now) {
                    return core_.ReassignPartitions(request, now);
                  });
  AddChangeMethod(
      table, admin_methods::kUnregisterBroker,
      [this](const v1::UnregisterBrokerRequest& request,
             controller::Now now) -> absl::StatusOr<Change<v1::UnregisterBrokerResponse>> {
        ASSIGN_OR_RETURN(auto change, core_.UnregisterBroker(BrokerId(request.broker_id()), now));
        return Change<v1::UnregisterBrokerResponse>{std::move(change.batches), {}};
      });
  AddChangeMethod(table, admin_methods::kAlterConfigs,
                  [this](const v1::AlterConfigsRequest& request, controller::Now now) {
                    return core_.AlterConfigs(request, now);
                  });
  AddChangeMethod(table, admin_methods::kElectLeaders,
                  [this](const v1::ElectLeadersRequest& request, controller::Now now) {
                    return core_.ElectLeaders(request, now);
                  });
  AddReadMethod(table, admin_methods::kDescribeTopics,
                [this](const v1::DescribeTopicsRequest& request) {
                  return DescribeTopics(core_.committed(), request, core_.reports());
                });
  AddReadMethod(table, admin_methods::kDescribeCluster, [this](const v1::DescribeClusterRequest&) {
    return DescribeCluster(core_.committed());
  });
}

template <class Request, class Response>
void ControllerNode::AddQuorumStep(MethodTable& table, const Method<Request, Response>& method,
                                   QuorumStep<Request, Response> step) {
  table.Unary<Request, Response>(
      method, executor_,
      [this, step](Request request, RequestContext context, Responder<Response> respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok())
          return respond(ours);
        const auto take_step = [this, step, request, respond,
                                arrival = Now().time](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          if (raft_->core().role() != raft::Role::kLeader) return respond(NotController());
          respond(step(*raft_, request, arrival));
        };
        executor_.PostAfter(config_.heartbeat_interval,
                            [this, take_step] { ReleaseOnceConfirmed(take_step); });
      });
}

void ControllerNode::AddQuorumMethods(MethodTable& table) {
  AddQuorumStep(table, admin_methods::kChangeVoters, &ChangeVoters);
  AddQuorumStep(table, admin_methods::kTransferLeader, &TransferLeader);
  table.Unary<v1::UpgradeClusterRequest, v1::UpgradeClusterResponse>(
      admin_methods::kUpgradeCluster, executor_,
      [this](const v1::UpgradeClusterRequest& request, const RequestContext& context,
             Responder<v1::UpgradeClusterResponse> respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok())
          return respond(ours);
        UpgradeCluster(request, std::move(respond));
      });
  table.Unary<v1::DescribeQuorumRequest, v1::DescribeQuorumResponse>(
      admin_methods::kDescribeQuorum, executor_,
      [this](v1::DescribeQuorumRequest request, RequestContext context,
             Responder<v1::DescribeQuorumResponse> respond) {
        if (absl::Status ours = CheckQuorum(request.cluster_id(), context); !ours.ok()) {
          return respond(ours);
        }
        const auto leader = raft_->core().leader();
        // Only the leader knows the positions of the other members. If there is no leader, each
        // controller answers with what it knows.
        if (leader && leader != raft_->core().self()) return respond(NotController());
        respond(DescribeQuorum());
      });
}

void ControllerNode::AddSecurityMethods(MethodTable& table) {
  const auto next = [this] { return core_.speculative().security(); };
  const auto committed = [this] { return core_.committed().security(); };
  AddChangeMethod(table, security_methods::kAlterUsers,
                  [next](const v1::AlterUsersRequest& request, controller::Now now) {
                    return AlterUsers(*next().users, request, security::CredentialOf, now);
                  });
  AddChangeMethod(table, security_methods::kCreateAcls,
                  [next](const v1::CreateAclsRequest& request, controller::Now now) {
                    return CreateAcls(*next().acls, request, now);
                  });
  AddChangeMethod(table, security_methods::kDeleteAcls,
                  [next](const v1::DeleteAclsRequest& request, controller::Now now) {
                    return DeleteAcls(*next().acls, request, now);
                  });
  AddChangeMethod(table, security_methods::kAlterQuotas,
                  [next](const v1::AlterQuotasRequest& request, controller::Now now) {
                    return AlterQuotas(*next().quotas, request, now);
                  });
  AddReadMethod(
      table, security_methods::kDescribeUsers,
      [committed](const v1::DescribeUsersRequest&) { return DescribeUsers(*committed().users); });
  AddReadMethod(table, security_methods::kDescribeAcls,
                [committed](const v1::DescribeAclsRequest& request) {
                  return DescribeAcls(*committed().acls, request);
                });
  AddReadMethod(table, security_methods::kExplainAccess,
                [committed](const v1::ExplainAccessRequest& request) {
                  return ExplainAccess(*committed().acls, request);
                });
  AddReadMethod(table, security_methods::kDescribeQuotas,
                [committed](const v1::DescribeQuotasRequest&) {
                  return DescribeQuotas(*committed().quotas);
                });
}

void ControllerNode::AddBalanceMethods(MethodTable& table) {
  AddChangeMethod(table, admin_methods::kAlterBrokerConfigs,
                  [this](const v1::AlterConfigsRequest& request, controller::Now now) {
                    return AlterBrokerConfigs(core_.speculative(), request, now);
                  });
  AddChangeMethod(table, admin_methods::kAlterBalance,
                  [this](const v1::AlterBalanceRequest& request, controller::Now now) {
                    balancer_.Wake();
                    return AlterBalance(core_.speculative(), request, now);
                  });
  table.Unary<v1::GetBalanceRequest, v1::GetBalanceResponse>(
      admin_methods::kGetBalance, executor_,
      [this](const v1::GetBalanceRequest& request, const RequestContext& context,
             Responder<v1::GetBalanceResponse> respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok())
          return respond(ours);
        balancer_.Describe([this, respond](absl::StatusOr<v1::GetBalanceResponse> status) {
          if (!status.ok()) return Answer(status.status(), respond);
          Answer(Change<AnyMessage>{{}, AnyMessage::Of(*std::move(status))}, respond);
        });
      });
  table.Unary<v1::DecommissionBrokerRequest, v1::DecommissionBrokerResponse>(
      admin_methods::kDecommissionBroker, executor_,
      [this](const v1::DecommissionBrokerRequest& request, const RequestContext& context,
             Responder<v1::DecommissionBrokerResponse> respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok())
          return respond(ours);
        DecommissionBroker(request, std::move(respond));
      });
}

void ControllerNode::DecommissionBroker(const v1::DecommissionBrokerRequest& request,
                                        Responder<v1::DecommissionBrokerResponse> respond) {
  const MetadataImage& image = core_.speculative();
  const absl::StatusOr<Decommission> goal = ReadDecommission(image, request);
  if (goal.ok() && request.cancel())
    return AnswerAfterHandovers(
        [this, request]() -> AnyChange {
          ASSIGN_OR_RETURN(const auto current, ReadDecommission(core_.speculative(), request));
          return ToAnyChange<v1::DecommissionBrokerResponse>(
              CancelDecommission(core_.speculative(), current, Now()));
        },
        respond);
  const auto begin = [this, respond](const absl::StatusOr<Decommission>& checked) {
    if (!checked.ok()) return Answer(checked.status(), respond);
    if (!core_.active()) return Answer(NotController(), respond);
    balancer_.Wake();
    Answer(ToAnyChange(BeginDecommission(core_.speculative(), *checked, Now())), respond);
  };
  if (!goal.ok() || image.balance().IsDecommissioned(goal->broker, goal->directory))
    return begin(goal);
  balancer_.Check(*goal, begin);
}

void ControllerNode::AddHealthMethods(MethodTable& table) {
  table.Unary<v1::GetHealthRequest, v1::GetHealthResponse>(
      admin_methods::kGetHealth, executor_,
      [this](v1::GetHealthRequest request, RequestContext context,
             Responder<v1::GetHealthResponse> respond) {
        if (absl::Status ours = CheckQuorum(request.cluster_id(), context); !ours.ok()) {
          return respond(ours);
        }
        ReleaseOnceConfirmed([this, respond = std::move(respond)](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          GetHealth(std::move(respond));
        });
      });
  table.Unary<v1::DescribeControllerRequest, v1::DescribeControllerResponse>(
      controller_methods::kDescribeController, executor_,
      [this](v1::DescribeControllerRequest request, RequestContext,
             Responder<v1::DescribeControllerResponse> respond) {
        if (absl::Status ours = CheckCluster(request.cluster_id()); !ours.ok()) {
          return respond(ours);
        }
        respond(DescribeController());
      });
  table.Unary<v1::CheckStopRequest, v1::CheckStopResponse>(
      admin_methods::kCheckStop, executor_,
      [this](v1::CheckStopRequest request, RequestContext context,
             Responder<v1::CheckStopResponse> respond) {
        if (absl::Status ours = CheckCaller(request.cluster_id(), context); !ours.ok()) {
          return respond(ours);
        }
        // A node that has just died must be noticed first.
        executor_.PostAfter(
            VoterSilence(config_.heartbeat_interval),
            [this, request = std::move(request), respond]() mutable {
              ReleaseOnceConfirmed([this, request, respond](absl::Status current) mutable {
                if (!current.ok()) return respond(current);
                CheckStop(request, std::move(respond));
              });
            });
      });
}

void ControllerNode::GetHealth(Responder<v1::GetHealthResponse> respond) {
  AskAllNodes(
      core_.committed(), DescribeQuorum(), environment_.transport, executor_,
      [this, respond](const BrokerAnswers& brokers, const ControllerAnswers& controllers) mutable {
        if (!core_.active()) return respond(NotController());
        const MetadataImage& image = core_.committed();
        v1::GetHealthResponse health =
            AssessHealth({image, core_.reports(), core_.FencedReasons(), DescribeQuorum(),
                          VoterSilence(config_.heartbeat_interval), brokers,
                          core_.other_histories(), controllers});
        for (const auto& findings :
             {FindBalanceProblems(balancer_.status()), FindRackProblems(image),
              FindSecurityProblems(image.security(), brokers, controllers),
              FindVersionProblems(
                  image, ListNodeVersions(image, DescribeQuorum(), brokers, controllers))}) {
          health.mutable_findings()->Add(findings.begin(), findings.end());
        }
        respond(std::move(health));
      });
}

void ControllerNode::UpgradeCluster(const v1::UpgradeClusterRequest& request,
                                    Responder<v1::UpgradeClusterResponse> respond) {
  // A running observer may become a voter, so the upgrade treats it like a voter.
  const auto members = [this] {
    v1::DescribeQuorumResponse quorum = DescribeQuorum();
    for (const v1::QuorumMember& observer : quorum.observers()) {
      if (observer.state() != v1::QUORUM_MEMBER_STATE_UNREACHABLE) *quorum.add_voters() = observer;
    }
    return quorum;
  };
  AskAllNodes(core_.committed(), members(), environment_.transport, executor_,
              [this, request, respond, members](const BrokerAnswers& brokers,
                                                const ControllerAnswers& controllers) mutable {
                if (!core_.active()) return respond(NotController());
                const MetadataImage& image = core_.speculative();
                Answer(ToAnyChange(PlanUpgradeStep(
                           image, ListNodeVersions(image, members(), brokers, controllers), request,
                           Now())),
                       std::move(respond));
              });
}

v1::DescribeControllerResponse ControllerNode::DescribeController() const {
  v1::DescribeControllerResponse response;
  response.set_node_id(config_.node_id.value());
  if (environment_.describe_security) environment_.describe_security(*response.mutable_security());
  *response.mutable_version()->mutable_release() = environment_.release.ToProto();
  response.mutable_version()->set_stored_level(stored_level_.level());
  response.mutable_version()->set_problem(
      ToValidUtf8(std::string(stored_level_.failure().message())));
  const QuorumId quorum = core_.committed().history().quorum;
  if (!quorum.IsNone()) response.set_quorum_id(quorum.ToBytes());
  response.set_disk_problem(ToValidUtf8(disk_.Problem(raft_->last_snapshot_result())));
  return response;
}

void ControllerNode::CheckStop(const v1::CheckStopRequest& request,
                               Responder<v1::CheckStopResponse> respond) {
  const auto answer = [](absl::StatusOr<std::vector<v1::HealthFinding>> obstacles)
      -> absl::StatusOr<v1::CheckStopResponse> {
    if (!obstacles.ok()) return obstacles.status();
    v1::CheckStopResponse response;
    for (v1::HealthFinding& obstacle : *obstacles) *response.add_obstacles() = std::move(obstacle);
    return response;
  };
  if (request.has_controller_id()) {
    return AskControllers(
        DescribeQuorum(), {}, environment_.transport, executor_,
        [this, answer, node = NodeId(request.controller_id()),
         respond](const ControllerAnswers& answers) mutable {
          if (!core_.active()) return respond(NotController());
          respond(answer(FindObstaclesToStop(DescribeQuorum(), node,
                                             VoterSilence(config_.heartbeat_interval), answers)));
        });
  }
  if (!request.has_broker_id()) {
    return respond(
        MakeError(v1::INVALID_REQUEST, "the request names neither a broker nor a controller"));
  }
  AskBrokers(
      core_.committed(), environment_.transport, executor_,
      [this, answer, broker = BrokerId(request.broker_id()),
       respond](const BrokerAnswers& answers) mutable {
        if (!core_.active()) return respond(NotController());
        std::set<BrokerId> away;
        for (const auto& [id, described] : answers) {
          if (!described.ok() || std::ranges::any_of(described->directories(),
                                                     &v1::DirectoryDescription::has_hung_recently))
            away.insert(id);
        }
        respond(answer(FindObstaclesToStop(core_.committed(), broker, away)));
      });
}

void ControllerNode::AddControllerMethods(MethodTable& table) {
  AddChangeMethod(table, controller_methods::kRegisterBroker,
                  [this](const v1::RegisterBrokerRequest& request, controller::Now now) {
                    return core_.RegisterBroker(request, now);
                  });
  AddChangeMethod(table, controller_methods::kAlterPartition,
                  [this](const v1::AlterPartitionRequest& request, controller::Now now) {
                    return core_.AlterPartition(request, now);
                  });
  AddChangeMethod(table, controller_methods::kAllocateProducerIds,
                  [this](const v1::AllocateProducerIdsRequest& request, controller::Now now) {
                    return core_.AllocateProducerIds(request, now);
                  });
  table.Stream<v1::BrokerHeartbeat, v1::BrokerHeartbeatReply>(
      controller_methods::kBrokerSession, executor_,
      [this](std::unique_ptr<BrokerSessions::Stream> stream) {
        sessions_.Accept(std::move(stream));
      });
  table.Stream<v1::WatchMetadataRequest, v1::WatchMetadataResponse>(
      controller_methods::kWatchMetadata, executor_,
      [this](std::unique_ptr<MetadataWatches::Stream> stream) {
        watches_.Accept(std::move(stream));
      });
}

v1::DescribeQuorumResponse ControllerNode::DescribeQuorum() const {
  v1::DescribeQuorumResponse response = DescribeMembers(*raft_, Now().time);
  response.set_cluster_id(identity_.cluster_id.ToBytes());
  response.set_quorum_id(core_.committed().history().ToProto().quorum_id());
  return response;
}

}  // namespace conclave::controller
