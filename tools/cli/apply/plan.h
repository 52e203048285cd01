#ifndef CONCLAVE_TOOLS_CLI_APPLY_PLAN_H_
#define CONCLAVE_TOOLS_CLI_APPLY_PLAN_H_

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// One difference between the file and the cluster.
struct PlannedChange {
  enum class Action { kAdd, kChange, kRemove };

  Action action;
  // The key of the section, such as "topic".
  std::string kind;
  std::string name;
  // Lines such as "partitions: 3 -> 6".
  std::vector<std::string> details = {};
  // Why the change is not allowed, or has failed.
  absl::Status error = absl::OkStatus();
  bool is_applied = false;
};

// The changes that make a cluster equal to a file, in the order in which they are made.
class Plan {
 public:
  // The result of each change of a request, or the error of the whole request.
  using Results = absl::StatusOr<std::vector<absl::Status>>;
  // Sends one request. With `validate_only`, it must change nothing.
  using Send = std::function<Results(bool validate_only)>;
  // A progress callback. Its argument is the number of changes that the cluster has answered.
  using OnProgress = std::function<void(size_t)>;

  // Adds one request to the plan. `changes` describes its effects, and `send` sends it.
  void AddRequest(std::vector<PlannedChange> changes, Send send);
  // Adds an informational note to the plan's output. A note does not count as a change.
  void AddNote(std::string note);
  // Adds a topic that gets new partitions. Before it exits, the command waits until these
  // partitions are ready.
  void AddGrowingTopic(std::string topic);

  // The ways in which the planned changes of topic defaults could lose data, such as "retention";
  // see RiskOf().
  std::set<std::string>& risks_of_defaults() { return risks_of_defaults_; }
  // The settings of the cluster to which the plan gives a new value. The cluster validates each
  // request with the old values, so the requests for topics must consider the new ones.
  std::map<std::string, std::string>& new_settings() { return new_settings_; }

  // Lets the cluster check the requests, and stores all refusals in the changes. Stops early only
  // if the cluster does not answer. Returns true if no change has an error.
  bool Validate(const OnProgress& on_progress);
  // Sends the requests, and stops after the first one with an error. Returns true if all changes
  // were made. Call it only after Validate() has returned true.
  bool Execute(const OnProgress& on_progress);

  const std::vector<PlannedChange>& changes() const { return changes_; }
  const std::vector<std::string>& growing_topics() const { return growing_topics_; }
  // Returns the errors of the changes. Each one names its change.
  std::vector<absl::Status> Errors() const;

  // Returns the changes and the notes as lines. A change begins with "+", "~" or "-".
  std::string ToText() const;
  // Returns an object with the members `changes` and `notes`.
  Json ToJson() const;

 private:
  struct Request {
    // The request makes the changes at the indexes [begin, end) of `changes_`.
    size_t begin;
    size_t end;
    Send send;
  };

  // Sends a request and stores its results. Returns the first error.
  absl::Status SendRequest(const Request& request, bool validate_only);

  std::vector<PlannedChange> changes_;
  std::vector<Request> requests_;
  std::vector<std::string> notes_;
  std::vector<std::string> growing_topics_;
  std::set<std::string> risks_of_defaults_;
  std::map<std::string, std::string> new_settings_;
};

// Returns the error that asks for --allow-deletion. `apply` requires this flag for more changes
// than other commands do, because its input file may be outdated or incomplete. The message begins
// with "the file <effect>".
absl::Status NeedsAllowDeletion(const std::string& effect);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_PLAN_H_
