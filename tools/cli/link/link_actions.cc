#include "tools/cli/link/link_actions.h"

#include <algorithm>
#include <iostream>

#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/confirmation.h"

namespace conclave::tools {

absl::StatusOr<v1::LinkStatus> LinkContext::GetLink() const {
  v1::GetLinksRequest request;
  request.set_name(options.name);
  ASSIGN_OR_RETURN(const auto response, session.Call(&client::LinkAdmin::Get, request));
  if (!response.links().empty()) return response.links(0);
  return MakeError(v1::RESOURCE_NOT_FOUND, "there is no link " + options.name);
}

absl::StatusOr<std::vector<v1::LinkedTopicStatus>> LinkContext::GetTopics() const {
  ASSIGN_OR_RETURN(const v1::LinkStatus link, GetLink());
  std::vector<v1::LinkedTopicStatus> all(link.topics().begin(), link.topics().end());
  if (options.topics.empty()) return all;
  std::vector<v1::LinkedTopicStatus> named;
  for (const std::string& name : options.topics) {
    const auto found = std::ranges::find(all, name, &v1::LinkedTopicStatus::name);
    if (found == all.end()) {
      return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "the link ", options.name, " has no topic ",
                       name, "; 'conclave link describe' lists its topics");
    }
    named.push_back(*found);
  }
  return named;
}

bool LinkContext::Confirm(const std::string& consequences) const {
  std::cerr << PrintableLines(consequences);
  return options.yes || AskForConfirmation();
}

int LinkContext::Print(const Json& json, const std::string& text) const {
  if (globals.json()) PrintJson(json);
  if (!globals.json()) std::cout << PrintableLines(text);
  std::cout.flush();
  return kDone;
}

}  // namespace conclave::tools
