#include <algorithm>
#include <chrono>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct UpgradeArguments {
  int32_t level = 0;
  bool dry_run = false;
};

bool HasObstacles(const v1::UpgradeClusterResponse& state) {
  return std::ranges::any_of(state.nodes(),
                             [](const v1::UpgradeNode& node) { return !node.obstacle().empty(); });
}

// Takes steps until the level is raised, or until a node prevents the first step. Nodes need a
// moment between the two steps.
absl::StatusOr<v1::UpgradeClusterResponse> TakeUpgradeSteps(const Globals& globals,
                                                            AdminSession& session,
                                                            const UpgradeArguments& arguments) {
  v1::UpgradeClusterRequest request;
  request.set_feature_level(arguments.level);
  request.set_validate_only(arguments.dry_run);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(globals.timeout_seconds);
  for (;;) {
    auto state = session.Call(&client::AdminClient::UpgradeCluster, request);
    if (!state.ok() || arguments.dry_run || state->feature_level() == state->wanted_level())
      return state;
    const bool has_begun = state->required_level() > state->feature_level();
    if (HasObstacles(*state) && (!has_begun || std::chrono::steady_clock::now() >= end))
      return state;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

bool RunsOneVersion(const v1::UpgradeClusterResponse& state) {
  return std::ranges::all_of(state.nodes(), [&](const v1::UpgradeNode& node) {
    return node.release().version() == state.nodes(0).release().version();
  });
}

std::string UpgradeSummary(const v1::UpgradeClusterResponse& state) {
  const std::string level =
      absl::StrCat("The cluster has feature level ", state.feature_level(), ".");
  if (state.feature_level() == state.wanted_level()) {
    return level + (RunsOneVersion(state) ? " Nothing is left to do."
                                          : " The upgrade is not finished: restart the nodes that "
                                            "do not run the new version yet.");
  }
  if (state.required_level() > state.feature_level()) {
    return absl::StrCat(
        level, " The change to level ", state.required_level(),
        " has begun, so the older version cannot come back. Repeat the command to finish it.");
  }
  if (HasObstacles(state))
    return absl::StrCat(level, " These nodes prevent level ", state.wanted_level(),
                        ", so nothing was changed:");
  return absl::StrCat(level, " 'conclave cluster upgrade' would raise it to ", state.wanted_level(),
                      ". After that, the older version cannot come back.");
}

void ShowUpgrade(const Globals& globals, const v1::UpgradeClusterResponse& state) {
  Json nodes = Json::Array();
  std::vector<std::vector<std::string>> rows;
  std::string obstacles;
  for (const v1::UpgradeNode& node : state.nodes()) {
    const v1::Release& release = node.release();
    const bool is_known = node.has_release();
    nodes.Add({{"name", node.name()},
               {"version", is_known ? Json(release.version()) : Json()},
               {"lowest_level", is_known ? Json(release.lowest_level()) : Json()},
               {"highest_level", is_known ? Json(release.highest_level()) : Json()},
               {"obstacle", node.obstacle().empty() ? Json() : Json(node.obstacle())}});
    rows.push_back({node.name(), is_known ? release.version() : "unknown",
                    is_known ? std::to_string(release.highest_level()) : "-"});
    if (!node.obstacle().empty())
      absl::StrAppend(&obstacles, "  ", node.name(), ": ", node.obstacle(), "\n");
  }
  if (globals.json()) {
    return PrintJson({{"feature_level", state.feature_level()},
                      {"required_level", state.required_level()},
                      {"wanted_level", state.wanted_level()},
                      {"nodes", nodes}});
  }
  PrintTable({"NODE", "VERSION", "HIGHEST LEVEL"}, rows);
  std::cout << "\n" << UpgradeSummary(state) << "\n" << obstacles;
}

int Upgrade(const Globals& globals, const UpgradeArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto state = TakeUpgradeSteps(globals, session, arguments);
    if (!state.ok()) return Report(state.status());
    ShowUpgrade(globals, *state);
    return HasObstacles(*state) ? kRefused : kDone;
  });
}

}  // namespace

void AddUpgradeCommand(Command& cluster, const Globals& globals, Run& run) {
  Command* command = cluster.AddCommand(
      "upgrade",
      "Raise the feature level, after all nodes have been restarted with a new version. This "
      "switches its new features on. The older version cannot come back afterwards");
  auto arguments = std::make_shared<UpgradeArguments>();
  command->AddFlag("--dry-run", arguments->dry_run,
                   "Only show the versions of the nodes, and which of them prevent the upgrade");
  command
      ->AddOption("--level", arguments->level,
                  "The new level (default: the highest one that any node supports)")
      ->Check(Range(1, INT32_MAX));
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return Upgrade(globals, *arguments); };
  });
}

}  // namespace conclave::tools
