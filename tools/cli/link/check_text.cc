#include "tools/cli/link/check_text.h"

#include <cstdint>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/shell_word.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/base/table_text.h"
#include "tools/cli/link/link_output.h"
#include "tools/cli/security/acl_options.h"

namespace conclave::tools {
namespace {

std::string SourceTopicsText(const v1::CheckLinkResponse& check) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& topic : check.topics()) {
    std::vector<std::string> notes;
    if (topic.is_compacted()) notes.push_back("compacted");
    if (topic.exists_here()) notes.push_back("exists here");
    rows.push_back({topic.name(), absl::StrCat(topic.partitions()), absl::StrCat(topic.offsets()),
                    topic.has_bytes() ? SizeText(topic.bytes()) : "unknown",
                    absl::StrJoin(notes, ", ")});
  }
  if (rows.empty()) return "";
  return "\n" + TableText({"TOPIC", "PARTITIONS", "OFFSETS", "SIZE", "NOTE"}, rows);
}

std::string SourceGroupsText(const v1::CheckLinkResponse& check) {
  std::vector<std::vector<std::string>> rows;
  for (const v1::LinkedGroup& group : check.groups()) {
    rows.push_back({group.name(), group.has_members_at_source() ? "running" : "stopped"});
  }
  return rows.empty() ? "" : "\n" + TableText({"GROUP", "AT THE SOURCE"}, rows);
}

std::string MissingAccessText(const v1::CheckLinkResponse& check) {
  std::vector<std::string> acls, users;
  // Denials come first, so that the commands never allow more than the source does.
  for (const v1::Acl& acl : check.other_acls()) {
    acls.insert(acl.deny() ? acls.begin() : acls.end(), "conclave acl create " + OptionsFor(acl));
  }
  for (const v1::Acl& acl : check.wildcard_acls()) {
    if (!acl.prefixed() && acl.name() != "*")
      acls.push_back("conclave acl create " + OptionsFor(acl));
  }
  for (const std::string& user : check.missing_users()) {
    users.push_back(
        absl::StrCat("conclave user create ", user.starts_with('-') ? "-- " : "", ShellWord(user)));
  }
  return ListText("\nA link does not copy these ACLs. Read them, and add those that you need:",
                  acls) +
         ListText("\nThe source does not reveal passwords. Create these users again:", users);
}

std::string CheckSummary(const v1::CheckLinkResponse& check) {
  int64_t topics = 0;
  uint64_t bytes = 0;
  bool knows_sizes = true;
  for (const auto& topic : check.topics()) {
    if (topic.exists_here()) continue;
    ++topics;
    bytes += topic.bytes();
    knows_sizes &= topic.has_bytes();
  }
  return absl::StrCat("\nA link would copy ", CountText(topics, "topic"),
                      knows_sizes ? " (" + SizeText(bytes) + " before replication)" : "",
                      ", the offsets of ", CountText(check.groups_size(), "group"), ", and ",
                      CountText(check.copied_acls_size(), "ACL"), ".\n");
}

}  // namespace

std::string LinkCheckText(const v1::CheckLinkResponse& check) {
  return absl::StrCat(
      "The source is the cluster ", Printable(check.source_cluster_id()), " with ",
      CountText(check.source_brokers(), "broker"), ".\n", SourceTopicsText(check),
      SourceGroupsText(check), CheckSummary(check), MissingAccessText(check),
      ListText("\nThis would be different here:", check.differences()),
      ListText("\nThis is unknown, because it could not be examined:", check.unknowns()),
      check.problems().empty() && check.unknowns().empty()
          ? "\nNothing is in the way of 'conclave link create'.\n"
          : ListText("\nProblems:", check.problems()));
}

}  // namespace conclave::tools
