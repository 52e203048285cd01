#ifndef CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SECTION_H_

#include <map>
#include <string>

#include "conclave/v1/admin.pb.h"
#include "tools/cli/apply/section.h"
#include "tools/cli/apply/topic_spec.h"

namespace conclave::tools {

// The topics with their settings, without the internal ones. A plan first creates topics, then
// changes them, and deletes them last.
class TopicSection : public Section {
 public:
  std::string key() const override { return "topic"; }
  absl::Status Read(const FileTable& file) override;
  absl::Status Load(AdminSession& session) override;
  absl::StatusOr<std::string> Export() const override;
  absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                         Plan& plan) const override;

  // Sets the cluster's current topics, which Load() has fetched.
  void SetCurrent(v1::DescribeTopicsResponse response);

 private:
  // The topics in the file (`wanted_`) and in the cluster (`current_`), by name.
  std::map<std::string, TopicSpec> wanted_;
  std::map<std::string, v1::TopicDescription> current_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SECTION_H_
