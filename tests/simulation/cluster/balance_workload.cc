#include "tests/simulation/cluster/balance_workload.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "common/base/protobuf/printing.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "controller/core/placement/rack_rule.h"

namespace conclave::cluster_sim {

namespace {

using control_sim::ControlPlane;

constexpr int kLeastBrokers = 3;
constexpr Duration kRestWithin = Duration::Seconds(120);
constexpr Duration kCallTimeout = Duration::Seconds(10);

bool IsBlocked(const v1::GetBalanceResponse& status, v1::MoveReason reason) {
  return std::ranges::count(status.blocked(), reason, &v1::BlockedMoves::reason) > 0;
}

bool WaitsForBrokers(const v1::GetBalanceResponse& status) {
  return absl::StrContains(status.pause(), "are down");
}

// Returns true if only an operator can make anything else happen.
bool IsAtRest(const v1::GetBalanceResponse& status) {
  if (WaitsForBrokers(status)) return true;
  const auto waits = [](const v1::MoveDescription& move) { return !move.waiting_for().empty(); };
  return status.pause().empty() && !status.is_paused_by_operator() && status.planned().empty() &&
         std::ranges::all_of(status.running(), waits) &&
         std::ranges::count(status.brokers(), "down", &v1::BrokerLoad::state) == 0;
}

}  // namespace

BalanceWorkload::BalanceWorkload(Cluster& cluster, const Random& random, Coverage& coverage,
                                 std::string topic)
    : FaultSchedule(cluster.scheduler(), random),
      cluster_(cluster),
      plane_(cluster.plane()),
      coverage_(coverage),
      topic_(std::move(topic)) {
  AddFault(0.9, 8, [this] { AddBroker(); });
  AddFault(0.6, 12, [this] { LoseBroker(); });
  AddFault(0.7, 10, [this] { DecommissionBroker(); });
  AddFault(0.6, 4, [this] { ChangeMoves(); });
  AddFault(0.4, 8, [this] { ChangeBalancer(); });
  if (plane_.options().directories > 1) AddFault(0.6, 10, [this] { DecommissionDirectory(); });
}

template <class Request, class Response>
void BalanceWorkload::Send(const Method<Request, Response>& method, const Request& request,
                           std::function<void(absl::StatusOr<Response>)> done) {
  int broker = plane_.AnyBroker(random());
  while (plane_.IsRetired(broker)) broker = plane_.AnyBroker(random());
  CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(broker), method, request,
             {.deadline = cluster_.scheduler().now() + kCallTimeout}, cluster_.executor(),
             std::move(done));
}

void BalanceWorkload::AddBroker() {
  const int broker = plane_.AnyBroker(random());
  if (!plane_.IsRetired(broker)) return;
  coverage_.Count("brokers added");
  plane_.Revive(broker);
  // A decommission of the old broker may still be stored, or on its way.
  After(kCallTimeout * 2, [this, broker] {
    const int active = plane_.Active();
    if (active >= 0 && plane_.IsServing(broker) &&
        !plane_.ImageOf(active).balance().IsDecommissioned(BrokerId(broker)))
      leaving_.erase(broker);
  });
}

std::optional<int> BalanceWorkload::TakeLeavingBroker() {
  std::vector<int> staying;
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (!plane_.IsRetired(node) && !leaving_.contains(node)) staying.push_back(node);
  }
  if (std::ssize(staying) <= kLeastBrokers) return std::nullopt;
  return *leaving_.insert(staying[random().Below(staying.size())]).first;
}

void BalanceWorkload::LoseBroker() {
  const std::optional<int> broker = TakeLeavingBroker();
  if (!broker) return;
  coverage_.Count("brokers lost");
  plane_.Retire(*broker);
}

void BalanceWorkload::DecommissionBroker() {
  const std::optional<int> broker = TakeLeavingBroker();
  if (!broker) return;
  v1::DecommissionBrokerRequest request;
  request.set_broker_id(*broker);
  Decommission(request);
}

std::string BalanceWorkload::AnyPath(int broker) {
  return "/" +
         plane_.DisksOf(broker)[random().Below(static_cast<uint64_t>(plane_.options().directories))]
             .path;
}

void BalanceWorkload::DecommissionDirectory() {
  v1::DecommissionBrokerRequest request;
  request.set_broker_id(plane_.AnyBroker(random()));
  request.set_directory(AnyPath(request.broker_id()));
  Decommission(request);
}

void BalanceWorkload::Decommission(v1::DecommissionBrokerRequest request) {
  plane_.WriteTrace("decommission " + MessageAsText(request));
  Send<v1::DecommissionBrokerRequest, v1::DecommissionBrokerResponse>(
      admin_methods::kDecommissionBroker, request, [&coverage = coverage_](const auto& response) {
        coverage.Count("decommissions begun", response.ok());
      });
  if (!random().Chance(0.25)) return;
  request.set_cancel(true);
  Later(Duration::Seconds(4),
        [this, request] { Send(admin_methods::kDecommissionBroker, request); });
}

void BalanceWorkload::ChangeMoves() {
  v1::ReassignPartitionsRequest request;
  request.set_topic(random().Chance(0.7) ? topic_ : "__consumer_offsets");
  if (plane_.options().directories > 1 && random().Chance(0.6)) {
    const int broker = plane_.AnyBroker(random());
    request.mutable_directory()->set_broker_id(broker);
    request.mutable_directory()->set_path(AnyPath(broker));
    if (random().Chance(0.5)) request.set_bytes_per_second(20'000);
  } else if (random().Chance(0.5)) {
    request.set_cancel(true);
  } else {
    request.set_automatic(true);
  }
  cluster_.ReassignLater(request);
}

void BalanceWorkload::ChangeBalancer() {
  v1::AlterBalanceRequest request;
  request.set_is_paused(random().Chance(0.3));
  request.set_bytes_per_second(random().Chance(0.5) ? 0 : 1'000 + random().Below(50'000));
  Send(admin_methods::kAlterBalance, request);
}

std::optional<v1::GetBalanceResponse> BalanceWorkload::AskForStatus() {
  using Answer = absl::StatusOr<v1::GetBalanceResponse>;
  const auto answer = std::make_shared<std::optional<Answer>>();
  Send<v1::GetBalanceRequest, v1::GetBalanceResponse>(
      admin_methods::kGetBalance, {}, [answer](Answer response) { *answer = std::move(response); });
  if (!cluster_.RunUntil(kCallTimeout * 2, [&] { return answer->has_value(); }) || !(*answer)->ok())
    return std::nullopt;
  return ***answer;
}

bool BalanceWorkload::AwaitRest() {
  const MonotonicTime until = cluster_.scheduler().now() + kRestWithin;
  cluster_.RunUntil(kRestWithin, [this] { return plane_.WhyNotWhole().empty(); });
  v1::AlterBalanceRequest release;
  release.set_is_paused(false);
  release.set_bytes_per_second(0);
  for (int calm = 0; cluster_.violation().empty(); cluster_.RunFor(Duration::Seconds(1))) {
    // While a broker has less than its share, the balancer is right to move each new topic there.
    // It can then come to rest only after the administrator has stopped creating topics.
    if (until - cluster_.scheduler().now() < kRestWithin / 2) plane_.admin().Stop();
    const std::optional<v1::GetBalanceResponse> status = AskForStatus();
    if (status && (status->is_paused_by_operator() || status->bytes_per_second() > 0))
      Send(admin_methods::kAlterBalance, release);
    calm = status && IsAtRest(*status) && plane_.Active() >= 0 ? calm + 1 : 0;
    // The balancer leaves out a rack whose disks have just failed to write. It must use them later.
    const bool may_wait_for_rack = calm > 0 && status->blocked().empty() &&
                                   status->running().empty() && !WaitsForBrokers(*status) &&
                                   BreaksRackRule();
    if (calm >= 3 && (!may_wait_for_rack || cluster_.scheduler().now() >= until)) {
      CheckGoals(*status);
      return cluster_.violation().empty();
    }
    if (cluster_.scheduler().now() >= until)
      cluster_.Break("the balancer does not come to rest: " +
                     (status ? status->ShortDebugString() : "no answer"));
  }
  return false;
}

void BalanceWorkload::CheckGoals(const v1::GetBalanceResponse& status) {
  if (WaitsForBrokers(status) || !status.running().empty()) return;
  const auto require = [&](bool is_met, v1::MoveReason reason) {
    if (!is_met && !IsBlocked(status, reason))
      cluster_.Break("the balancer ignores " + v1::MoveReason_Name(reason) + ": " +
                     status.ShortDebugString());
  };
  for (const v1::BrokerLoad& broker : status.brokers()) {
    require(broker.state() != "gone" || broker.replicas() == 0, v1::MOVE_REASON_REPAIR);
    require(broker.state() != "decommissioned", v1::MOVE_REASON_DECOMMISSION);
  }
  for (const v1::DecommissionProgress& progress : status.decommissions())
    require(progress.remaining_replicas() == 0, v1::MOVE_REASON_DECOMMISSION);
  require(!BreaksRackRule() || !status.blocked().empty(), v1::MOVE_REASON_RACKS);
}

// This ignores other topics, because the administrator may have created one since the status.
bool BalanceWorkload::BreaksRackRule() const {
  return controller::FindRackViolations(plane_.ImageOf(plane_.Active())).contains(topic_);
}

void BalanceWorkload::ReviveLostBrokers() {
  if (plane_.Active() < 0) return;
  for (const int broker : leaving_) {
    if (plane_.IsRetired(broker) &&
        plane_.ImageOf(plane_.Active()).FindBroker(BrokerId(broker)) != nullptr)
      plane_.Revive(broker);
  }
}

void BalanceWorkload::Settle() {
  if (!AwaitRest()) return;
  bool has_revived = false;
  const MetadataImage image = plane_.ImageOf(plane_.Active());
  for (const int broker : leaving_) {
    if (!plane_.IsRetired(broker)) continue;
    if (image.FindBroker(BrokerId(broker)) == nullptr) {
      coverage_.Count("brokers removed");
    } else if (image.PartitionsOn(BrokerId(broker)).empty()) {
      coverage_.Count("lost brokers replaced");
    } else {
      plane_.Revive(broker);
      has_revived = true;
    }
  }
  if (has_revived) AwaitRest();
}

}  // namespace conclave::cluster_sim
