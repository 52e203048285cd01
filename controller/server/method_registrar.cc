#include "controller/server/method_registrar.h"

#include <glog/logging.h>

#include "common/base/error/status_macros.h"
#include "controller/core/recovery/history_check.h"

namespace conclave::controller {

namespace {

// Returns which metadata the broker that sent the request has applied. If the sender is not a
// broker, the result is empty, and every controller accepts it.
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

absl::Status CheckCaller(const LeaderRole& leader, MethodRegistrar::Callers callers,
                         const std::string& cluster_id, const RequestContext& context) {
  RETURN_IF_ERROR(leader.CheckCluster(cluster_id));
  if (callers == MethodRegistrar::Callers::kSameCluster) return absl::OkStatus();
  const v1::BrokerHistory history = HistoryOf(context);
  RETURN_IF_ERROR(CheckNotReplaced(leader.core().committed(), history));
  if (callers == MethodRegistrar::Callers::kSameQuorum) return absl::OkStatus();
  if (!leader.core().active()) return leader.NotController();
  return CheckSameHistory(leader.core().committed(), history);
}

}  // namespace

void MethodRegistrar::CheckDeclaration(const AnyMethod& method, bool checks_items) {
  CHECK(checks_items || !MethodRule(method.name).access().each_item())
      << method.name << " has the rule each_item, so it needs a function in topic_permissions.h";
  CHECK(method.request.prototype->GetDescriptor()->FindFieldByName("cluster_id") != nullptr)
      << "the request of " << method.name << " needs the field cluster_id";
}

void MethodRegistrar::AddAny(const AnyMethod& method, Callers callers, AnyHandler handle) {
  auto checked = [&leader = leader_, callers, handle = std::move(handle)](
                     AnyMessage request, RequestContext context, AnyResponder respond) {
    if (const auto* registration = request.As<v1::RegisterBrokerRequest>();
        registration != nullptr && leader.CheckCluster(registration->cluster_id()).ok())
      leader.OnBrokerContact(BrokerId(registration->broker_id()));
    const absl::Status accepted = CheckCaller(leader, callers, request.cluster_id(), context);
    if (!accepted.ok()) return respond(accepted);
    handle(std::move(request), std::move(context), std::move(respond));
  };
  table_.AnyUnary(method, leader_.executor(), std::move(checked));
}

void MethodRegistrar::AddAnyChange(const AnyMethod& method, Prepare prepare,
                                   std::function<AnyChange(AnyMessage, Permissions&)> plan) {
  AddAny(method, Callers::kSameHistory,
         [&leader = leader_, prepare, plan](AnyMessage request, RequestContext context,
                                            AnyResponder respond) {
           if (const absl::Status room = leader.CheckCapacity(); !room.ok()) return respond(room);
           if (prepare) {
             return prepare(request, [&leader, plan, request, guard = context.guard, respond] {
               if (!leader.core().active()) return leader.Answer(leader.NotController(), respond);
               leader.Answer(plan(request, *guard), respond);
             });
           }
           if (!PlansElections(request))
             return leader.Answer(plan(std::move(request), *context.guard), std::move(respond));
           leader.AnswerAfterHandovers(
               [plan, request, guard = context.guard] { return plan(request, *guard); },
               std::move(respond));
         });
}

void MethodRegistrar::AddAnyRead(
    const AnyMethod& method,
    std::function<absl::StatusOr<AnyMessage>(AnyMessage, Permissions&)> read) {
  AddAny(
      method, Callers::kSameHistory,
      [&leader = leader_, read](AnyMessage request, RequestContext context, AnyResponder respond) {
        leader.ReleaseOnceConfirmed([read, request = std::move(request), guard = context.guard,
                                     respond = std::move(respond)](absl::Status current) mutable {
          if (!current.ok()) return respond(current);
          respond(read(std::move(request), *guard));
        });
      });
}

}  // namespace conclave::controller
