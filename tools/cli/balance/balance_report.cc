#include "tools/cli/balance/balance_report.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/balance/rate.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/base/table_text.h"

namespace conclave::tools {
namespace {

using Rows = std::vector<std::vector<std::string>>;

constexpr int kMostRunningMoves = 10;
constexpr int kMostPlannedMoves = 20;
constexpr int kMostObstacles = 5;
constexpr int kMostBrokers = 16;

std::string Paragraphs(std::vector<std::string> paragraphs) {
  std::erase(paragraphs, "");
  return absl::StrJoin(paragraphs, "\n");
}

const char* WantedText(v1::MoveReason reason) {
  switch (reason) {
    case v1::MOVE_REASON_REPAIR:
      return "lost replicas should be replaced";
    case v1::MOVE_REASON_DECOMMISSION:
      return "decommissioned brokers and directories should be empty";
    case v1::MOVE_REASON_RACKS:
      return "replicas should be spread over the racks";
    case v1::MOVE_REASON_FULL_DISK:
      return "no disk should be too full";
    case v1::MOVE_REASON_LEADERS:
      return "brokers should be the preferred leaders of equally many partitions";
    case v1::MOVE_REASON_LOAD:
      return "bytes and traffic should be even";
    default:
      return "";
  }
}

// The controller calls the goal of repairs met until a broker has been down for long enough.
bool WaitsForRepair(const v1::BrokerLoad& broker) {
  return broker.state() == "down" && broker.replicas() > 0;
}

std::string GoalState(const v1::BalanceGoal& goal, const v1::GetBalanceResponse& status) {
  if (goal.is_met()) {
    const bool waits = goal.reason() == v1::MOVE_REASON_REPAIR &&
                       std::ranges::any_of(status.brokers(), WaitsForRepair);
    return waits ? "waiting" : "met";
  }
  std::vector<std::string> parts;
  if (goal.running() > 0) parts.push_back(absl::StrCat(goal.running(), " running"));
  if (goal.planned() > 0) parts.push_back(absl::StrCat(goal.planned(), " planned"));
  if (goal.blocked() > 0) parts.push_back(absl::StrCat(goal.blocked(), " blocked"));
  return parts.empty() ? "not met" : absl::StrJoin(parts, ", ");
}

// Shortens a long list to the brokers that are not active, the largest ones and the smallest ones.
void KeepNotableBrokers(std::vector<const v1::BrokerLoad*>& brokers) {
  if (std::ssize(brokers) <= kMostBrokers) return;
  std::ranges::stable_sort(brokers, std::greater(), [](const v1::BrokerLoad* broker) {
    return std::pair(broker->state() != "active", broker->bytes());
  });
  constexpr int kSmallest = kMostBrokers / 3;
  brokers.erase(brokers.begin() + (kMostBrokers - kSmallest), brokers.end() - kSmallest);
  std::ranges::sort(brokers, {}, &v1::BrokerLoad::broker_id);
}

std::vector<std::string> BrokerRow(const v1::BrokerLoad& broker) {
  const bool is_down = broker.state() == "down" || broker.state() == "gone";
  return {absl::StrCat(broker.broker_id()),
          broker.rack().empty() ? "-" : broker.rack(),
          broker.state() == "decommissioned" ? "emptying" : broker.state(),
          absl::StrCat(broker.replicas()),
          absl::StrCat(broker.leaders()),
          SizeText(broker.bytes()),
          is_down ? "-" : RateText(broker.bytes_per_second()),
          broker.has_disk_percent() ? absl::StrCat(broker.disk_percent(), " %") : "-"};
}

std::string PartitionText(const v1::MoveDescription& move) {
  return absl::StrCat(move.topic(), "-", move.partition());
}

std::vector<std::string> RunningRow(const v1::MoveDescription& move) {
  const uint64_t percent =
      move.total_bytes() == 0 ? 100 : move.copied_bytes() * 100 / move.total_bytes();
  std::string note;
  if (!move.waiting_for().empty()) {
    note = "waiting: " + move.waiting_for();
  } else if (move.reason() == v1::MOVE_REASON_OPERATOR && move.bytes_per_second() > 0) {
    note = "limited to " + RateText(move.bytes_per_second());
  }
  return {PartitionText(move),
          ReasonName(move.reason()),
          ChangeText(move),
          absl::StrCat(percent, " % of ", SizeText(move.total_bytes())),
          move.has_remaining_seconds() ? RemainingTimeText(move.remaining_seconds()) : "-",
          note};
}

}  // namespace

std::string BalanceReport::StatusText() const {
  return Paragraphs({SummaryLines(), GoalTable(), BrokerTable(), UnevenLeadersLine(),
                     DecommissionTable(), RunningTable(), BlockedLines()});
}

std::string BalanceReport::PlanText() const {
  std::vector<std::string> reasons;
  for (const v1::BalanceGoal& goal : status_.goals()) {
    if (goal.planned() > 0)
      reasons.push_back(absl::StrCat(goal.planned(), " for ", ReasonName(goal.reason())));
  }
  std::string summary = PauseLines();
  if (reasons.empty()) {
    summary += "The balancer plans no moves.\n";
  } else {
    absl::StrAppend(&summary, "The balancer plans ", CountText(PlannedCount(), "move"), ": ",
                    absl::StrJoin(reasons, ", "), ".\n");
  }
  if (RunningCount() > 0) {
    absl::StrAppend(&summary, "'conclave balance status' shows the ",
                    CountText(RunningCount(), "running move"), ".\n");
  }
  if (status_.remaining_bytes() > 0) {
    absl::StrAppend(&summary, "In total, the brokers have to copy ",
                    SizeText(status_.remaining_bytes()), ".\n");
  }
  return Paragraphs({summary, PlannedTable(), BlockedLines()});
}

std::string BalanceReport::PauseLines() const {
  std::string text;
  if (status_.is_paused_by_operator()) {
    text =
        "An operator has paused the balancer; only decommissions start new moves. To continue, "
        "run 'conclave balance resume'.\n";
  }
  if (!status_.pause().empty()) {
    std::string pause = status_.pause();
    // The balancer does not continue after the countdown while an operator has paused it.
    if (status_.is_paused_by_operator())
      pause = pause.substr(0, pause.find("; the balancer continues"));
    absl::StrAppend(&text, "The balancer starts no moves now: ", Printable(pause), ".\n");
  }
  return text;
}

std::string BalanceReport::SummaryLines() const {
  std::string text = PauseLines();
  if (RunningCount() + PlannedCount() > 0) {
    absl::StrAppend(&text, "Moves: ", RunningCount(), " running, ", PlannedCount(), " planned, ",
                    SizeText(status_.remaining_bytes()), " to copy");
    if (status_.has_remaining_seconds()) {
      absl::StrAppend(&text, ", about ", RemainingTimeText(status_.remaining_seconds()), " left");
    }
    text += ".\n";
  } else if (std::ranges::all_of(status_.goals(), &v1::BalanceGoal::is_met)) {
    text += "The cluster is balanced.\n";
  } else {
    text += "Nothing is moving, but not all goals are met.\n";
  }
  const uint64_t limit = status_.bytes_per_second();
  if (limit == 0) return text + "The balancer's moves have no limit.\n";
  return absl::StrCat(text, "The balancer's moves are limited to ", RateText(limit),
                      " for each broker.\n");
}

std::string BalanceReport::GoalTable() const {
  Rows rows;
  for (const v1::BalanceGoal& goal : status_.goals()) {
    rows.push_back(
        {ReasonName(goal.reason()), GoalState(goal, status_), WantedText(goal.reason())});
  }
  return TableText({"GOAL", "STATE", "WANTED"}, rows);
}

std::string BalanceReport::UnevenLeadersLine() const {
  const auto goal =
      std::ranges::find(status_.goals(), v1::MOVE_REASON_LEADERS, &v1::BalanceGoal::reason);
  if (goal == status_.goals().end() || !goal->is_met() || RunningCount() + PlannedCount() > 0)
    return "";
  std::vector<int> leaders;
  for (const v1::BrokerLoad& broker : status_.brokers()) {
    if (broker.state() == "active" && broker.replicas() > 0) leaders.push_back(broker.leaders());
  }
  if (leaders.empty()) return "";
  // This is well above the difference that the balancer allows between preferred leaders.
  const auto [least, most] = std::ranges::minmax(leaders);
  if (most - least <= std::max(2, most / 3)) return "";
  return "The current leaders are uneven. To let the preferred leaders take over now, run "
         "'conclave topic elect-leader --all --preferred'.\n";
}

std::string BalanceReport::BrokerTable() const {
  std::vector<const v1::BrokerLoad*> brokers;
  for (const v1::BrokerLoad& broker : status_.brokers()) brokers.push_back(&broker);
  if (!lists_all_) KeepNotableBrokers(brokers);
  Rows rows;
  for (const v1::BrokerLoad* broker : brokers) rows.push_back(BrokerRow(*broker));
  if (rows.empty()) return "";
  return TableText(
             {"BROKER", "RACK", "STATE", "REPLICAS", "LEADERS", "SIZE", "TRAFFIC", "FULLEST DISK"},
             rows) +
         OmittedLine(status_.brokers_size() - static_cast<int>(rows.size()), "broker");
}

std::string BalanceReport::DecommissionTable() const {
  Rows rows;
  for (const v1::DecommissionProgress& each : status_.decommissions()) {
    rows.push_back({DecommissionSubject(each.broker_id(), each.directory()),
                    absl::StrCat(PercentDone(each), " %"),
                    absl::StrCat(each.remaining_replicas(), " of ", each.replicas()),
                    SizeText(each.remaining_bytes())});
  }
  return rows.empty() ? "" : TableText({"DECOMMISSION", "DONE", "REPLICAS LEFT", "TO COPY"}, rows);
}

std::string BalanceReport::RunningTable() const {
  std::vector<const v1::MoveDescription*> moves;
  for (const v1::MoveDescription& move : status_.running()) moves.push_back(&move);
  if (moves.empty()) return "";
  // The moves that wait or take longest matter most, so a shortened list keeps them.
  std::ranges::stable_sort(moves, std::greater(), [](const v1::MoveDescription* move) {
    return std::pair(!move->waiting_for().empty(), move->total_bytes() - move->copied_bytes());
  });
  const int shown = Shown(status_.running_size(), kMostRunningMoves);
  moves.resize(static_cast<size_t>(shown));
  Rows rows;
  for (const v1::MoveDescription* move : moves) rows.push_back(RunningRow(*move));
  return TableText({"PARTITION", "REASON", "MOVE", "COPIED", "TIME LEFT", "NOTE"}, rows) +
         OmittedLine(RunningCount() - shown, "running move");
}

std::string BalanceReport::PlannedTable() const {
  const int shown = Shown(status_.planned_size(), kMostPlannedMoves);
  if (shown == 0) return "";
  Rows rows;
  for (int i = 0; i < shown; ++i) {
    const v1::MoveDescription& move = status_.planned(i);
    rows.push_back({PartitionText(move), ReasonName(move.reason()), ChangeText(move),
                    SizeText(move.total_bytes())});
  }
  return TableText({"PARTITION", "REASON", "MOVE", "TO COPY"}, rows) +
         OmittedLine(PlannedCount() - shown, "planned move");
}

std::string BalanceReport::BlockedLines() const {
  const int shown = Shown(status_.blocked_size(), kMostObstacles);
  std::string text;
  for (int i = 0; i < shown; ++i) text += BlockedText(status_.blocked(i));
  return text + OmittedLine(status_.blocked_size() - shown, "obstacle");
}

int BalanceReport::RunningCount() const {
  // The goals do not count the moves of operators.
  auto count =
      std::ranges::count(status_.running(), v1::MOVE_REASON_OPERATOR, &v1::MoveDescription::reason);
  for (const v1::BalanceGoal& goal : status_.goals()) count += goal.running();
  return static_cast<int>(count);
}

int BalanceReport::PlannedCount() const {
  int count = 0;
  for (const v1::BalanceGoal& goal : status_.goals()) count += goal.planned();
  return count;
}

int BalanceReport::Shown(int entries, int most) const {
  return lists_all_ ? entries : std::min(entries, most);
}

std::string BalanceReport::OmittedLine(int omitted, const std::string& noun) const {
  if (omitted <= 0) return "";
  return absl::StrCat("... and ", CountText(omitted, "more " + noun),
                      lists_all_ ? "" : " (see --all)", "\n");
}

}  // namespace conclave::tools
