#include "tools/cli/balance/balance_json.h"

#include <algorithm>
#include <functional>
#include <string>

#include "tools/cli/balance/move_text.h"

namespace conclave::tools {
namespace {

template <class List, class Convert = std::identity>
Json ArrayOf(const List& list, Convert convert = {}) {
  Json json = Json::Array();
  for (const auto& each : list) json.Add(convert(each));
  return json;
}

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

Json LimitJson(uint64_t limit) { return limit == 0 ? Json() : Json(limit); }

template <class Message>
Json RemainingSecondsJson(const Message& message) {
  return message.has_remaining_seconds() ? Json(message.remaining_seconds()) : Json();
}

Json GoalJson(const v1::BalanceGoal& goal) {
  return {{"goal", ReasonName(goal.reason())},
          {"met", goal.is_met()},
          {"running", goal.running()},
          {"planned", goal.planned()},
          {"blocked", goal.blocked()}};
}

Json BrokerLoadJson(const v1::BrokerLoad& broker) {
  return {{"id", broker.broker_id()},
          {"rack", TextOrNull(broker.rack())},
          {"state", broker.state()},
          {"replicas", broker.replicas()},
          {"leaders", broker.leaders()},
          {"bytes", broker.bytes()},
          {"bytes_per_second", broker.bytes_per_second()},
          {"disk_percent", broker.has_disk_percent() ? Json(broker.disk_percent()) : Json()}};
}

Json DecommissionJson(const v1::DecommissionProgress& progress) {
  return {{"broker_id", progress.broker_id()},
          {"directory", TextOrNull(progress.directory())},
          {"replicas", progress.replicas()},
          {"bytes", progress.bytes()},
          {"remaining_replicas", progress.remaining_replicas()},
          {"remaining_bytes", progress.remaining_bytes()}};
}

Json MoveJson(const v1::MoveDescription& move) {
  const Json directory = {{"broker_id", move.directory_broker_id()}, {"path", move.directory()}};
  return {{"topic", move.topic()},
          {"partition", move.partition()},
          {"reason", ReasonName(move.reason())},
          {"from", ArrayOf(move.from())},
          {"to", ArrayOf(move.to())},
          {"directory", move.directory().empty() ? Json() : directory},
          {"total_bytes", move.total_bytes()},
          {"copied_bytes", move.copied_bytes()},
          {"remaining_seconds", RemainingSecondsJson(move)},
          {"bytes_per_second", LimitJson(move.bytes_per_second())},
          {"waiting_for", TextOrNull(move.waiting_for())}};
}

Json BlockedJson(const v1::BlockedMoves& blocked) {
  return {{"reason", ReasonName(blocked.reason())},
          {"broker_id", blocked.broker_id()},
          {"cause", blocked.cause()},
          {"next_step", blocked.next_step()},
          {"partitions", blocked.partitions()},
          {"examples", ArrayOf(blocked.examples())}};
}

}  // namespace

Json BalanceJson(const v1::GetBalanceResponse& status) {
  const bool is_balanced =
      status.running().empty() && std::ranges::all_of(status.goals(), &v1::BalanceGoal::is_met);
  return {{"balanced", is_balanced},
          {"paused_by_operator", status.is_paused_by_operator()},
          {"pause", TextOrNull(status.pause())},
          {"bytes_per_second", LimitJson(status.bytes_per_second())},
          {"remaining_bytes", status.remaining_bytes()},
          {"remaining_seconds", RemainingSecondsJson(status)},
          {"goals", ArrayOf(status.goals(), GoalJson)},
          {"brokers", ArrayOf(status.brokers(), BrokerLoadJson)},
          {"decommissions", ArrayOf(status.decommissions(), DecommissionJson)},
          {"running", ArrayOf(status.running(), MoveJson)},
          {"planned", ArrayOf(status.planned(), MoveJson)},
          {"blocked", ArrayOf(status.blocked(), BlockedJson)}};
}

}  // namespace conclave::tools
