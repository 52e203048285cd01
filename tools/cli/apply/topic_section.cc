#include "tools/cli/apply/topic_section.h"

#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/topic_name.h"
#include "tools/cli/apply/topic_planner.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

namespace {

// After a deletion by mistake, the operator wants the old records, and not an empty topic.
void NoteDeletedTopics(AdminSession& session, const std::vector<TopicSpec>& missing, Plan& plan) {
  const auto deleted =
      session.Call(&client::AdminClient::ListDeletedTopics, v1::ListDeletedTopicsRequest());
  // A cluster of an older version does not serve the request, and has no deleted topics. Any other
  // error also fails the validation of the plan, which reports it.
  if (!deleted.ok()) return;
  std::set<std::string> deleted_names;
  for (const v1::DeletedTopic& topic : deleted->topics()) deleted_names.insert(topic.name());
  std::vector<std::string> names;
  for (const TopicSpec& spec : missing) {
    if (deleted_names.contains(spec.name)) names.push_back(spec.name);
  }
  if (names.empty()) return;
  plan.AddNote(absl::StrCat(
      "These new topics are empty, but deleted topics with their names still have records: ",
      absl::StrJoin(names, ", "), ". 'conclave topic undelete' brings those back."));
}

}  // namespace

absl::Status TopicSection::Read(const FileTable& file) {
  ASSIGN_OR_RETURN(const auto tables, file.Tables(key()));
  // The controller cannot find a collision between topics that are validated in different requests.
  std::map<std::string, std::string> by_canonical_name;
  for (const FileTable& table : tables) {
    ASSIGN_OR_RETURN(const TopicSpec spec, TopicSpec::FromTable(table));
    const auto [other, is_new] =
        by_canonical_name.emplace(CanonicalTopicName(spec.name), spec.name);
    if (!is_new) {
      return table.Error(absl::StrCat(
          "the file already has the topic ", other->second,
          other->second == spec.name ? "" : ", and '.' and '_' count as the same character",
          "; remove or rename one of the two"));
    }
    wanted_[spec.name] = spec;
  }
  return absl::OkStatus();
}

absl::Status TopicSection::Load(AdminSession& session) {
  ASSIGN_OR_RETURN(auto response,
                   session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest()));
  SetCurrent(std::move(response));
  return absl::OkStatus();
}

void TopicSection::SetCurrent(v1::DescribeTopicsResponse response) {
  current_.clear();
  for (v1::TopicDescription& topic : *response.mutable_topics()) {
    const std::string name = topic.name();
    if (!IsInternalTopicName(name)) current_[name] = std::move(topic);
  }
}

absl::StatusOr<std::string> TopicSection::Export() const {
  std::string text;
  for (const auto& [name, topic] : current_) {
    ASSIGN_OR_RETURN(const TopicSpec spec, TopicSpec::FromDescription(topic));
    text += spec.ToToml();
  }
  return text;
}

absl::Status TopicSection::AddToPlan(const ApplyOptions& options, AdminSession* session,
                                     Plan& plan) const {
  TopicPlanner planner(options, session, plan);
  std::vector<TopicSpec> missing;
  for (const auto& [name, spec] : wanted_) {
    if (!current_.contains(name)) missing.push_back(spec);
  }
  planner.Create(missing);
  if (session != nullptr && !missing.empty()) NoteDeletedTopics(*session, missing, plan);
  std::vector<std::string> others;
  for (const auto& [name, topic] : current_) {
    if (wanted_.contains(name)) {
      RETURN_IF_ERROR(planner.Alter(topic, wanted_.at(name)));
    } else {
      others.push_back(name);
    }
  }
  if (options.delete_topics) {
    for (const std::string& name : others) planner.Delete(current_.at(name));
  } else if (!others.empty()) {
    plan.AddNote(absl::StrCat("These topics are not in the file, and are kept: ",
                              absl::StrJoin(others, ", "), ". --delete-topics deletes them."));
  }
  return absl::OkStatus();
}

}  // namespace conclave::tools
