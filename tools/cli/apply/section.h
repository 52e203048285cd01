#ifndef CONCLAVE_TOOLS_CLI_APPLY_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_SECTION_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/apply/file_table.h"
#include "tools/cli/apply/plan.h"

namespace conclave::tools {

class AdminSession;

// The options of 'conclave apply' that decide what a plan may do.
struct ApplyOptions {
  bool delete_topics = false;
  bool allow_deletion = false;
  bool allow_admin_removal = false;
  bool keep_denials = false;
  // The time limit of one request at the controller.
  int timeout_ms = 0;
};

// One resource type in the file of 'conclave export' and 'conclave apply', such as the topics.
// AllSections() in sections.h lists them.
class Section {
 public:
  virtual ~Section() = default;

  // Returns the key of the section at the top level of the file.
  virtual std::string key() const = 0;

  // Reads and validates the desired state from `file`, which must contain key().
  virtual absl::Status Read(const FileTable& file) = 0;
  // Asks the cluster for the current state.
  virtual absl::Status Load(AdminSession& session) = 0;

  // Returns the current state as TOML tables, each preceded by an empty line. Returns an empty text
  // if the state is an empty list. Call it after Load().
  virtual absl::StatusOr<std::string> Export() const = 0;
  // Adds the requests that turn the current state into the wanted one. Call it after Read() and
  // Load(). Only the requests use `session`, which must outlive the plan.
  virtual absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                                 Plan& plan) const = 0;
  // Adds the requests that must run after those of AddToPlan() of all sections.
  virtual void AddLastRequests(const ApplyOptions&, AdminSession*, Plan&) const {}
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_SECTION_H_
