#include "controller/settings/setting_health.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/data/config/topic_defaults.h"

namespace conclave::controller {

int MissingBrokersForDefault(const MetadataImage& image) {
  int missing = DefaultReplicasOf(image.ClusterConfigs()).value_or(0);
  for (const auto& [id, broker] : image.brokers()) {
    if (!image.balance().IsDecommissioned(id)) --missing;
  }
  return std::max(missing, 0);
}

std::vector<v1::HealthFinding> FindSettingProblems(const MetadataImage& image) {
  const int missing = MissingBrokersForDefault(image);
  if (missing == 0) return {};
  const int replicas = *DefaultReplicasOf(image.ClusterConfigs());
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_SETTING_NOT_MET);
  finding.set_what("new topics can be created only with an explicit number of replicas");
  finding.set_cause(absl::StrCat(kDefaultReplicasKey, " is ", replicas,
                                 ", but the number of brokers is only ", replicas - missing));
  finding.set_next_step(
      absl::StrCat("Add brokers, or run 'conclave config unset ", kDefaultReplicasKey, "'"));
  finding.set_lasts(true);
  finding.set_is_warning(true);
  return {finding};
}

}  // namespace conclave::controller
