#include "tools/cli/balance/decommission_text.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"

namespace conclave::tools {

std::string DecommissionCommand(int32_t broker, const std::string& directory) {
  return absl::StrCat("conclave broker decommission ", broker,
                      directory.empty() ? "" : " --directory ", directory);
}

std::string LastOfRackWarning(const v1::DescribeClusterResponse& cluster, int32_t broker) {
  const auto found =
      std::ranges::find(cluster.brokers(), broker, &v1::BrokerDescription::broker_id);
  if (found == cluster.brokers().end() || found->rack().empty()) return "";
  for (const v1::BrokerDescription& other : cluster.brokers()) {
    if (other.broker_id() != broker && other.rack() == found->rack() && !other.is_decommissioned())
      return "";
  }
  return absl::StrCat("broker ", broker, " is the last broker of rack ", Printable(found->rack()),
                      ". Its replicas move to the other racks, so the failure of one rack may then "
                      "stop partitions. "
                      "Consumers in this rack will read from other racks. To keep the rack, start "
                      "another broker in it");
}

std::string UnmovedRecordsWarning(const v1::GetHealthResponse& health, int32_t broker) {
  std::vector<std::string> found;
  for (const v1::HealthFinding& finding : health.findings()) {
    if (!finding.has_broker_id() || finding.broker_id() != broker) continue;
    if (finding.problem() == v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE ||
        finding.problem() == v1::HEALTH_PROBLEM_STRAY_LOGS)
      found.push_back(finding.what());
  }
  if (found.empty()) return "";
  return absl::StrCat(absl::StrJoin(found, "; "),
                      ". A decommission does not move these files, and they may be the only copy. "
                      "Save set-aside/ and stray/ before you remove or format a data directory");
}

std::string WhyNotCancelled(const v1::GetBalanceResponse& status, int32_t broker,
                            const std::string& directory) {
  std::vector<std::string> commands;
  for (const v1::DecommissionProgress& each : status.decommissions()) {
    if (each.broker_id() != broker || each.directory().empty() == directory.empty()) continue;
    commands.push_back(
        absl::StrCat("'", DecommissionCommand(broker, each.directory()), " --cancel'"));
  }
  if (commands.empty()) return "";
  const char* const scope = !directory.empty()     ? " is for the whole broker"
                            : commands.size() == 1 ? " is only for one directory"
                                                   : " is only for some directories";
  return absl::StrCat("nothing was cancelled, because the decommission on broker ", broker, scope,
                      ". To cancel it, run ", absl::StrJoin(commands, " and "));
}

std::string DecommissionState(const v1::GetBalanceResponse& status, int32_t broker,
                              const std::string& directory) {
  for (const v1::DecommissionProgress& each : status.decommissions()) {
    if (each.broker_id() == broker && each.directory() == directory)
      return each.remaining_replicas() > 0 ? "emptying" : "emptied";
  }
  return "";
}

}  // namespace conclave::tools
