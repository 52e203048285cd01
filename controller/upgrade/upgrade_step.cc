#include "controller/upgrade/upgrade_step.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

FeatureLevel WantedLevel(const MetadataImage& image, const std::vector<NodeVersion>& nodes,
                         const v1::UpgradeClusterRequest& request) {
  if (request.feature_level() != 0) return request.feature_level();
  FeatureLevel wanted = image.required_level();
  for (const NodeVersion& node : nodes) {
    if (node.release) wanted = std::max(wanted, node.release->highest_level);
  }
  return wanted;
}

std::string ObstacleOf(const NodeVersion& node, FeatureLevel level, bool must_have_stored) {
  const bool is_old = node.release && node.release->highest_level < level;
  if (is_old) {
    return absl::StrCat(node.has_answered ? "it runs " : "it does not answer, and last ran ",
                        node.release->version, ", which supports only levels up to ",
                        node.release->highest_level, ". Start it with the new version");
  }
  if (!node.has_answered)
    return "it does not answer. Start it with the new version, or remove it from the cluster";
  if (!must_have_stored || node.stored_level >= level) return "";
  return absl::StrCat("it has not stored the level yet", node.problem.empty() ? "" : ": ",
                      node.problem);
}

}  // namespace

absl::StatusOr<Change<v1::UpgradeClusterResponse>> PlanUpgradeStep(
    const MetadataImage& image, const std::vector<NodeVersion>& nodes,
    const v1::UpgradeClusterRequest& request, Now now) {
  const FeatureLevel wanted = WantedLevel(image, nodes, request);
  if (wanted < image.required_level()) {
    return MakeError(v1::INVALID_REQUEST, "the cluster requires feature level ",
                     image.required_level(), ", which cannot be lowered to ", wanted);
  }
  const bool is_second_step = image.required_level() > image.feature_level();
  const FeatureLevel next = is_second_step ? image.required_level() : wanted;
  const bool is_finished = wanted == image.feature_level();
  bool may_step = !is_finished && !request.validate_only();
  Change<v1::UpgradeClusterResponse> change;
  for (const NodeVersion& node : nodes) {
    v1::UpgradeNode& described = *change.response.add_nodes();
    described.set_name(node.name);
    if (node.release) *described.mutable_release() = node.release->ToProto();
    if (!is_finished) described.set_obstacle(ObstacleOf(node, next, is_second_step));
    may_step = may_step && described.obstacle().empty();
  }
  change.response.set_wanted_level(wanted);
  change.response.set_required_level(may_step ? next : image.required_level());
  change.response.set_feature_level(may_step && is_second_step ? next : image.feature_level());
  if (!may_step) return change;
  v1::MetadataRecord record;
  record.mutable_feature_level()->set_feature_level(change.response.feature_level());
  record.mutable_feature_level()->set_required_level(next);
  BatchBuilder builder(now.wall);
  builder.Add(std::move(record));
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
