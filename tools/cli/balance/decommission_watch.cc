#include "tools/cli/balance/decommission_watch.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/size_text.h"

namespace conclave::tools {

DecommissionWatch::DecommissionWatch(int32_t broker, std::string directory)
    : broker_(broker), directory_(std::move(directory)) {
  // The controller accepts a slash at the end of a path, and reports the path without it.
  while (directory_.size() > 1 && directory_.ends_with('/')) directory_.pop_back();
}

DecommissionWatch::State DecommissionWatch::Update(const v1::GetBalanceResponse& status) {
  if (std::ranges::count(status.brokers(), broker_, &v1::BrokerLoad::broker_id) == 0) {
    return State::kBrokerRemoved;
  }
  const v1::DecommissionProgress* goal = FindGoal(status);
  if (goal == nullptr) return State::kCancelled;
  if (!goal->directory().empty() && goal->remaining_replicas() == 0) return State::kDirectoryEmpty;
  percent_ = PercentDone(*goal);
  progress_ = absl::StrCat(percent_, " %, ", goal->remaining_replicas(), " of ",
                           CountText(goal->replicas(), "replica"), " and ",
                           SizeText(goal->remaining_bytes()), " left");
  if (status.has_remaining_seconds() && status.remaining_bytes() > 0) {
    // The controller's estimate includes the moves for other goals.
    const double share = static_cast<double>(goal->remaining_bytes()) /
                         static_cast<double>(status.remaining_bytes());
    const double seconds = share * static_cast<double>(status.remaining_seconds());
    absl::StrAppend(&progress_, ", about ", RemainingTimeText(std::llround(seconds)));
  }
  UpdateObstacles(status);
  return State::kRunning;
}

std::string DecommissionWatch::Bar() const {
  // The bar and the longest progress text together must fit into 80 columns.
  constexpr size_t kWidth = 14;
  const size_t done = kWidth * static_cast<size_t>(percent_) / 100;
  return absl::StrCat("[", std::string(done, '#'), std::string(kWidth - done, '.'), "]");
}

const v1::DecommissionProgress* DecommissionWatch::FindGoal(
    const v1::GetBalanceResponse& status) const {
  // A directory gets no goal of its own if its whole broker is being decommissioned.
  for (const std::string& directory : {directory_, std::string()}) {
    for (const v1::DecommissionProgress& goal : status.decommissions()) {
      if (goal.broker_id() == broker_ && goal.directory() == directory) return &goal;
    }
  }
  return nullptr;
}

void DecommissionWatch::UpdateObstacles(const v1::GetBalanceResponse& status) {
  const std::set<std::string> known = std::exchange(causes_, {});
  new_obstacles_.clear();
  const auto add = [&](const std::string& cause, const std::string& lines) {
    if (causes_.insert(cause).second && !known.contains(cause)) new_obstacles_ += lines;
  };
  if (const std::string& pause = status.pause(); !pause.empty()) {
    // A countdown may follow a semicolon. It changes with every update.
    add(pause.substr(0, pause.find(';')),
        absl::StrCat("The balancer starts no moves now: ", Printable(pause), ".\n"));
  }
  for (const v1::BlockedMoves& blocked : status.blocked()) {
    if (blocked.broker_id() == broker_ && blocked.reason() == v1::MOVE_REASON_DECOMMISSION) {
      add(blocked.cause(), BlockedText(blocked));
    }
  }
  for (const v1::MoveDescription& move : status.running()) {
    if (move.waiting_for().empty() || std::ranges::count(move.from(), broker_) == 0) continue;
    add(move.waiting_for(),
        Printable(absl::StrCat("The move of ", move.topic(), "-", move.partition(),
                               " waits, because ", move.waiting_for())) +
            ". See 'conclave cluster health'.\n");
  }
}

}  // namespace conclave::tools
