#ifndef CONCLAVE_TOOLS_CLI_LINK_LINK_ACTIONS_H_
#define CONCLAVE_TOOLS_CLI_LINK_LINK_ACTIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "conclave/v1/link.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

// The options of all commands of 'conclave link'. Their help texts explain them.
struct LinkOptions {
  std::string name;
  std::vector<std::string> topics;
  std::vector<std::string> groups;
  std::string from;
  std::string command_config;
  std::optional<std::string> topic_pattern;
  std::optional<std::string> excluded_pattern;
  std::optional<std::string> group_pattern;
  std::optional<std::string> acls;
  std::optional<uint64_t> rate;
  std::vector<std::string> excluded_from_cut;
  int quiet_seconds = 15;
  bool uses_newest_offsets = false;
  bool uses_whole_cut = false;
  bool allows_plain_secret = false;
  bool takes_over = false;
  bool with_partitions = false;
  bool watches = false;
  bool waits = false;
  bool forces = false;
  bool accepts_repeats = false;
  bool yes = false;
};

// The options, the session and the helpers that each 'conclave link' command uses.
struct LinkContext {
  // Returns the state of the link that the options name.
  absl::StatusOr<v1::LinkStatus> GetLink() const;
  // Returns the topics that the options name, or else all of the link's topics.
  absl::StatusOr<std::vector<v1::LinkedTopicStatus>> GetTopics() const;
  // Prints the consequences on stderr, and returns true if the operator accepts them.
  bool Confirm(const std::string& consequences) const;
  // Prints the result in the chosen format, and returns kDone.
  int Print(const Json& json, const std::string& text) const;

  const Globals& globals;
  const LinkOptions& options;
  AdminSession& session;
};

// Each of these runs a command. It returns the exit code, or an error for the caller to report.
absl::StatusOr<int> CheckLink(const LinkContext& context);
absl::StatusOr<int> CreateLink(const LinkContext& context);
absl::StatusOr<int> AlterLink(const LinkContext& context);
absl::StatusOr<int> PauseLink(const LinkContext& context);
absl::StatusOr<int> ResumeLink(const LinkContext& context);
absl::StatusOr<int> RepairLink(const LinkContext& context);
absl::StatusOr<int> DeleteLink(const LinkContext& context);
absl::StatusOr<int> ListLinks(const LinkContext& context);
absl::StatusOr<int> ShowLinks(const LinkContext& context);
absl::StatusOr<int> VerifyLink(const LinkContext& context);
absl::StatusOr<int> MoveLinkGroups(const LinkContext& context);
absl::StatusOr<int> PromoteLink(const LinkContext& context);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LINK_ACTIONS_H_
