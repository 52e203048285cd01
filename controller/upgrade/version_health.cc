#include "controller/upgrade/version_health.h"

#include <algorithm>
#include <limits>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace conclave::controller {
namespace {

v1::HealthFinding VersionWarning(v1::HealthProblem problem, const std::string& what,
                                 const std::string& cause, const std::string& next_step) {
  v1::HealthFinding finding;
  finding.set_problem(problem);
  finding.set_what(what);
  finding.set_cause(cause);
  finding.set_next_step(next_step);
  finding.set_is_warning(true);
  return finding;
}

}  // namespace

std::vector<v1::HealthFinding> FindVersionProblems(const MetadataImage& image,
                                                   const std::vector<NodeVersion>& nodes) {
  std::map<std::string, std::vector<std::string>> names_by_version;
  FeatureLevel common_level = std::numeric_limits<FeatureLevel>::max();
  for (const NodeVersion& node : nodes) {
    if (node.release) names_by_version[node.release->version].push_back(node.name);
    common_level = std::min(common_level, node.release ? node.release->highest_level : kFirstLevel);
  }
  std::vector<v1::HealthFinding> findings;
  if (names_by_version.size() > 1) {
    std::vector<std::string> parts;
    for (const auto& [version, names] : names_by_version)
      parts.push_back(absl::StrCat(version, " on ", absl::StrJoin(names, ", ")));
    findings.push_back(VersionWarning(
        v1::HEALTH_PROBLEM_MIXED_VERSIONS, "the nodes run different versions",
        absl::StrJoin(parts, "; "),
        "Restart the other nodes with the same version, one at a time; see docs/upgrading.md"));
  }
  const std::string level = absl::StrCat("the cluster has feature level ", image.feature_level());
  if (image.required_level() > image.feature_level()) {
    findings.push_back(VersionWarning(
        v1::HEALTH_PROBLEM_UPGRADE_NOT_FINISHED, "an upgrade is not finished",
        absl::StrCat(level, ", and the change to level ", image.required_level(), " has begun"),
        "Run 'conclave cluster upgrade' again. The older version cannot come back"));
  } else if (!nodes.empty() && common_level > image.feature_level()) {
    findings.push_back(VersionWarning(v1::HEALTH_PROBLEM_UPGRADE_NOT_FINISHED,
                                      "an upgrade is not finished",
                                      absl::StrCat(level, ", but all nodes support level ",
                                                   common_level, ". Its new features are off"),
                                      "If the new version works well, run 'conclave cluster "
                                      "upgrade'. After that, the older version cannot come back"));
  }
  return findings;
}

}  // namespace conclave::controller
