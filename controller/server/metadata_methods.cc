#include "controller/server/metadata_methods.h"

#include <functional>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/link_methods.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/security_methods.h"
#include "common/security/scram/scram_keys.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/link.pb.h"
#include "controller/balance/decommissions.h"
#include "controller/bucket/bucket_changes.h"
#include "controller/bucket/bucket_status.h"
#include "controller/core/base/change.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/controller_core.h"
#include "controller/core/health/describe.h"
#include "controller/core/health/health.h"
#include "controller/link/copied_acls.h"
#include "controller/link/link_changes.h"
#include "controller/link/link_status.h"
#include "controller/link/linked_topics.h"
#include "controller/security/acl_changes.h"
#include "controller/security/quota_changes.h"
#include "controller/security/revocation_changes.h"
#include "controller/security/role_changes.h"
#include "controller/security/user_changes.h"
#include "controller/server/method_registrar.h"
#include "controller/server/survey.h"
#include "controller/settings/cluster_changes.h"
#include "controller/settings/expiry_settings.h"
#include "controller/settings/group_changes.h"

namespace conclave::controller {

namespace {

MayPurge MayPurgeWith(Permissions& permissions) {
  return [&permissions](const std::string& name) {
    return permissions.Allows(v1::ACL_OPERATION_DELETE, v1::RESOURCE_TYPE_TOPIC, name);
  };
}

void AddAdminMethods(MethodRegistrar& methods, ControllerCore& core) {
  methods.AddChange(
      admin_methods::kCreateTopics, [&core](const auto& request, Now now, Permissions& client) {
        return core.CreateTopics(request, Requester::kUser, now, MayPurgeWith(client));
      });
  methods.AddChange(controller_methods::kCreateInternalTopics,
                    [&core](const auto& request, Now now) {
                      return core.CreateTopics(request, Requester::kCluster, now);
                    });
  methods.AddChange(admin_methods::kDeleteTopics, [&core](const auto& request, Now now) {
    return core.DeleteTopics(request, Requester::kUser, now);
  });
  methods.AddChange(admin_methods::kUndeleteTopic, [&core](const auto& request, Now now) {
    return core.UndeleteTopic(request, now);
  });
  methods.AddRead(admin_methods::kListDeletedTopics,
                  [&core](const auto&) { return ListDeletedTopics(core.committed()); });
  methods.AddChange(
      admin_methods::kCreatePartitions,
      [&core](const auto& request, Now now,
              Permissions& client) -> absl::StatusOr<Change<v1::CreatePartitionsResponse>> {
        RETURN_IF_ERROR(CheckNotFollowed(core.speculative(), request));
        return core.CreatePartitions(request, now, MayPurgeWith(client));
      });
  methods.AddChange(admin_methods::kReassignPartitions, [&core](const auto& request, Now now) {
    return core.ReassignPartitions(request, now);
  });
  methods.AddChange(admin_methods::kUnregisterBroker,
                    [&core](const auto& request,
                            Now now) -> absl::StatusOr<Change<v1::UnregisterBrokerResponse>> {
                      ASSIGN_OR_RETURN(auto change,
                                       core.UnregisterBroker(BrokerId(request.broker_id()), now));
                      return Change<v1::UnregisterBrokerResponse>{std::move(change.batches), {}};
                    });
  methods.AddChange(
      admin_methods::kAlterConfigs,
      [&core](const auto& request, Now now) -> absl::StatusOr<Change<v1::AlterConfigsResponse>> {
        RETURN_IF_ERROR(CheckNotFollowed(core.speculative(), request));
        return core.AlterConfigs(request, now);
      });
  methods.AddChange(admin_methods::kElectLeaders, [&core](const auto& request, Now now) {
    return core.ElectLeaders(request, now);
  });
  methods.AddRead(admin_methods::kDescribeTopics, [&core](const auto& request,
                                                          Permissions& client) {
    return DescribeTopics(core.committed(), request, core.reports(), [&](const std::string& name) {
      return client.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, name) ||
             client.Allows(v1::ACL_OPERATION_DESCRIBE_CONFIGS, v1::RESOURCE_TYPE_TOPIC, name);
    });
  });
  methods.AddRead(admin_methods::kDescribeCluster,
                  [&core](const auto&) { return DescribeCluster(core.committed()); });
}

void AddControllerMethods(MethodRegistrar& methods, ControllerCore& core) {
  methods.AddChange(controller_methods::kRegisterBroker, [&core](const auto& request, Now now) {
    return core.RegisterBroker(request, now);
  });
  methods.AddChange(controller_methods::kAlterPartition, [&core](const auto& request, Now now) {
    return core.AlterPartition(request, now);
  });
  methods.AddChange(
      controller_methods::kAllocateProducerIds,
      [&core](const auto& request, Now now) { return core.AllocateProducerIds(request, now); });
}

void AddSecurityMethods(MethodRegistrar& methods, ControllerCore& core) {
  const auto next = [&core] { return core.speculative().security(); };
  const auto committed = [&core] { return core.committed().security(); };
  methods.AddChange(security_methods::kAlterUsers, [next](const auto& request, Now now) {
    return AlterUsers(*next().users, *next().acls, request, security::CredentialOf, now);
  });
  methods.AddChange(security_methods::kCreateAcls, [next, &core](const auto& request, Now now) {
    auto change = CreateAcls(*next().acls, request, now);
    if (change.ok()) AdoptCopiedDenials(core.speculative(), request, now, change->batches);
    return change;
  });
  methods.AddChange(security_methods::kDeleteAcls, [next, &core](const auto& request, Now now) {
    auto change = DeleteAcls(*next().acls, request, now);
    if (!change.ok()) return change;
    RememberRemovedPermissions(core.speculative(), change->batches);
    NameCopyingLinks(core.speculative(), change->response);
    return change;
  });
  methods.AddChange(security_methods::kAlterQuotas, [next](const auto& request, Now now) {
    return AlterQuotas(*next().quotas, request, now);
  });
  methods.AddChange(security_methods::kAlterRoles, [next](const auto& request, Now now) {
    return AlterRoles(*next().users, request, now);
  });
  methods.AddChange(security_methods::kRevokeCertificate, [next](const auto& request, Now now) {
    return RevokeCertificate(*next().revocations, request, now);
  });
  methods.AddRead(security_methods::kListRevocations,
                  [committed](const auto&) { return ListRevocations(*committed().revocations); });
  methods.AddRead(security_methods::kDescribeUsers,
                  [committed](const auto&) { return DescribeUsers(*committed().users); });
  methods.AddRead(security_methods::kDescribeAcls, [committed](const auto& request) {
    return DescribeAcls(*committed().acls, request);
  });
  methods.AddRead(security_methods::kExplainAccess, [committed](const auto& request) {
    return ExplainAccess(*committed().acls, *committed().users, request);
  });
  methods.AddRead(security_methods::kDescribeQuotas,
                  [committed](const auto&) { return DescribeQuotas(*committed().quotas); });
}

void AddSettingMethods(MethodRegistrar& methods, LeaderRole& leader) {
  ControllerCore& core = leader.core();
  // The brokers' answers with the settings of their files. It has them only while `alter` runs.
  const auto files = std::make_shared<BrokerAnswers>();
  const auto read_files = [&leader, files](AnyMessage& request, std::function<void()> plan) {
    if (!MayChangeOffsetsRetention(*request.As<v1::AlterConfigsRequest>())) return plan();
    v1::DescribeBrokerRequest describe;
    describe.set_with_settings(true);
    const auto done = [files, plan](BrokerAnswers answers) {
      *files = std::move(answers);
      plan();
      files->clear();
    };
    AskBrokers(leader.core().committed(), leader.transport(), leader.executor(), done, describe);
  };
  const auto alter = [&core, files](const auto& request, Now now) {
    return AlterBrokerConfigs(core.speculative(), core.reports(), request, now, *files);
  };
  methods.AddChange(admin_methods::kAlterBrokerConfigs, alter, read_files);
  methods.AddChange(admin_methods::kAlterGroupConfigs, [&core](const auto& request, Now now,
                                                               Permissions& client) {
    return AlterGroupConfigs(
        core.speculative(), request, now,
        [&client](const std::string& topic) {
          return client.Check(v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TOPIC, topic);
        },
        client.Allows(v1::ACL_OPERATION_ALTER_CONFIGS, v1::RESOURCE_TYPE_CLUSTER, ""));
  });
  methods.AddRead(admin_methods::kDescribeGroupConfigs, [&core](const auto& request) {
    return DescribeGroupConfigs(core.committed(), request);
  });
}

void GetBalance(LeaderRole& leader, const v1::GetBalanceRequest&,
                Responder<v1::GetBalanceResponse> respond) {
  leader.balancer().Describe([&leader, respond](absl::StatusOr<v1::GetBalanceResponse> status) {
    if (!status.ok()) return leader.Answer(status.status(), respond);
    leader.Answer(Change<AnyMessage>{{}, AnyMessage::Of(*std::move(status))}, respond);
  });
}

void DecommissionBroker(LeaderRole& leader, const v1::DecommissionBrokerRequest& request,
                        Responder<v1::DecommissionBrokerResponse> respond) {
  const MetadataImage& image = leader.core().speculative();
  const absl::StatusOr<Decommission> goal = ReadDecommission(image, request);
  if (goal.ok() && request.cancel())
    return leader.AnswerAfterHandovers(
        [&leader, request]() -> AnyChange {
          ASSIGN_OR_RETURN(const auto current,
                           ReadDecommission(leader.core().speculative(), request));
          return ToAnyChange<v1::DecommissionBrokerResponse>(
              CancelDecommission(leader.core().speculative(), current, leader.Now()));
        },
        respond);
  const auto begin = [&leader, respond](const absl::StatusOr<Decommission>& checked) {
    if (!checked.ok()) return leader.Answer(checked.status(), respond);
    if (!leader.core().active()) return leader.Answer(leader.NotController(), respond);
    leader.balancer().Wake();
    leader.Answer(
        ToAnyChange(BeginDecommission(leader.core().speculative(), *checked, leader.Now())),
        respond);
  };
  if (!goal.ok() || image.balance().IsDecommissioned(goal->broker, goal->directory))
    return begin(goal);
  leader.balancer().Check(*goal, begin);
}

// Returns the handler of a method that joins the committed metadata with the reports of the
// brokers.
template <class Describe>
auto WithBrokerReports(Describe describe) {
  return [describe](LeaderRole& leader, const auto& request, auto respond) {
    AskBrokers(leader.core().committed(), leader.transport(), leader.executor(),
               [&leader, describe, request, respond](const BrokerAnswers& brokers) {
                 leader.ReleaseOnceConfirmed([&leader, describe, request, respond = respond,
                                              brokers](absl::Status current) mutable {
                   if (!current.ok()) return respond(current);
                   respond(describe(leader.core().committed(), brokers, request));
                 });
               });
  };
}

void AskAndAlterBucket(LeaderRole& leader, const v1::AlterBucketRequest& request,
                       Responder<v1::AlterBucketResponse> respond) {
  const auto alter = [&leader, request, respond](const BrokerAnswers& brokers) {
    if (!leader.core().active()) return leader.Answer(leader.NotController(), respond);
    leader.Answer(
        ToAnyChange(AlterBucket(leader.core().speculative(), brokers, request, leader.Now())),
        respond);
  };
  if (request.action() != v1::AlterBucketRequest::UNSET || request.allow_deletion())
    return alter({});
  v1::DescribeBrokerRequest with_logs;
  with_logs.set_with_logs(true);
  AskBrokers(leader.core().committed(), leader.transport(), leader.executor(), alter, with_logs);
}

void AddBucketMethods(MethodRegistrar& methods, ControllerCore& core) {
  methods.AddChange(controller_methods::kCommitTiers, [&core](const auto& request, Now now) {
    return CommitTiers(core.speculative(), request, now);
  });
  methods.AddChange(controller_methods::kReportBucket, [&core](const auto& request, Now now) {
    return ReportBucket(core.speculative(), core.reports(), request, now);
  });
  methods.Add(admin_methods::kAlterBucket, MethodRegistrar::Callers::kSameHistory,
              &AskAndAlterBucket);
  methods.Add(admin_methods::kGetBucket, MethodRegistrar::Callers::kSameHistory,
              WithBrokerReports([](const auto& image, const auto& brokers, const auto&) {
                return DescribeBucket(image, brokers);
              }));
}

void AddLinkMethods(MethodRegistrar& methods, ControllerCore& core) {
  methods.AddChange(link_methods::kAlterLink, [&core](const auto& request, Now now) {
    return AlterLink(core.speculative(), request, now);
  });
  methods.AddChange(link_methods::kRepairLink, [&core](const auto& request, Now now) {
    return RepairLink(core.speculative(), request, now);
  });
  methods.AddChange(link_methods::kDeleteLink, [&core](const auto& request, Now now) {
    return DeleteLink(core.speculative(), request, now);
  });
  methods.AddChange(controller_methods::kUpdateLink, [&core](const auto& request, Now now) {
    return UpdateLink(core.speculative(), core.reports(), request, now);
  });
  methods.Add(link_methods::kGetLinks, MethodRegistrar::Callers::kSameHistory,
              WithBrokerReports(&DescribeLinks));
}

void AddBalanceMethods(MethodRegistrar& methods, ControllerCore& core, Balancer& balancer) {
  using enum MethodRegistrar::Callers;
  methods.AddChange(admin_methods::kAlterBalance, [&core, &balancer](const auto& request, Now now) {
    balancer.Wake();
    return AlterBalance(core.speculative(), request, now);
  });
  methods.Add(admin_methods::kGetBalance, kSameHistory, &GetBalance);
  methods.Add(admin_methods::kDecommissionBroker, kSameHistory, &DecommissionBroker);
}

}  // namespace

void AddMetadataMethods(MethodTable& table, LeaderRole& leader) {
  MethodRegistrar methods(table, leader);
  AddAdminMethods(methods, leader.core());
  AddControllerMethods(methods, leader.core());
  AddSecurityMethods(methods, leader.core());
  AddSettingMethods(methods, leader);
  AddBucketMethods(methods, leader.core());
  AddLinkMethods(methods, leader.core());
  AddBalanceMethods(methods, leader.core(), leader.balancer());
}

}  // namespace conclave::controller
