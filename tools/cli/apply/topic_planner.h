#ifndef CONCLAVE_TOOLS_CLI_APPLY_TOPIC_PLANNER_H_
#define CONCLAVE_TOOLS_CLI_APPLY_TOPIC_PLANNER_H_

#include <span>
#include <vector>

#include "absl/status/status.h"
#include "conclave/v1/admin.pb.h"
#include "tools/cli/apply/plan.h"
#include "tools/cli/apply/section.h"
#include "tools/cli/apply/topic_spec.h"

namespace conclave::tools {

// Adds the requests that create, change and delete topics to a plan.
class TopicPlanner {
 public:
  // `session` must outlive the plan, which uses it later to send the requests.
  TopicPlanner(const ApplyOptions& options, AdminSession* session, Plan& plan)
      : options_(options), session_(session), plan_(plan) {}

  void Create(const std::vector<TopicSpec>& topics);
  // Plans the requests that change an existing topic to `wanted`. Adds no request if the topic
  // already matches `wanted`. Fails if the description is incomplete.
  absl::Status Alter(const v1::TopicDescription& topic, const TopicSpec& wanted);
  // Deletes the topic by its id, so that a later topic with the same name is safe.
  void Delete(const v1::TopicDescription& topic);

 private:
  void CreateInOneRequest(std::span<const TopicSpec> topics);
  void AlterSettings(const v1::TopicDescription& topic, const TopicSpec& current,
                     const TopicSpec& wanted);
  void AlterPartitions(const TopicSpec& current, int32_t partitions);
  void AlterReplicas(const v1::TopicDescription& topic, const TopicSpec& current, int32_t replicas);

  const ApplyOptions options_;
  AdminSession* const session_;
  Plan& plan_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_TOPIC_PLANNER_H_
