#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "common/network/sockets/listening_sockets.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/link/check_text.h"
#include "tools/cli/link/link_actions.h"
#include "tools/cli/link/link_output.h"
#include "tools/cli/link/login/login_file.h"
#include "tools/cli/link/status_text.h"

namespace conclave::tools {
namespace {

// The secret goes to one broker, and from there to all others.
absl::Status CheckSecretStaysPrivate(AdminSession& session) {
  if (session.access().security.tls != nullptr) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto cluster, session.Call(&client::AdminClient::DescribeCluster,
                                                    v1::DescribeClusterRequest()));
  for (const v1::BrokerDescription& broker : cluster.brokers()) {
    ASSIGN_OR_RETURN(const Endpoint endpoint, ParseEndpoint(broker.endpoint()));
    if (!IsBeyondLoopback(endpoint)) continue;
    return MakeError(v1::POLICY_VIOLATION, "the secret for the source would reach the broker at ",
                     broker.endpoint(),
                     " without encryption. Secure this cluster with TLS, or add "
                     "--allow-plaintext-secret if you trust the network");
  }
  return absl::OkStatus();
}

absl::StatusOr<v1::LinkSource> SourceOf(const LinkContext& context) {
  v1::LinkSource source;
  ASSIGN_OR_RETURN(const auto endpoints, ParseEndpointList(context.options.from));
  for (const Endpoint& endpoint : endpoints) source.add_bootstrap(ToString(endpoint));
  if (context.options.command_config.empty()) return source;
  ASSIGN_OR_RETURN(*source.mutable_login(), ReadLoginFile(context.options.command_config));
  const bool has_secret =
      !source.login().password().empty() || !source.login().private_key().empty();
  if (has_secret && !context.options.allows_plain_secret) {
    RETURN_IF_ERROR(CheckSecretStaysPrivate(context.session));
  }
  return source;
}

v1::LinkSettings SettingsOf(const LinkOptions& options) {
  v1::LinkSettings settings;
  if (options.topic_pattern) settings.set_topics(*options.topic_pattern);
  if (options.excluded_pattern) settings.set_excluded_topics(*options.excluded_pattern);
  if (options.group_pattern) settings.set_groups(*options.group_pattern);
  if (options.rate) settings.set_bytes_per_second(*options.rate);
  if (options.acls == "exact") settings.set_acls(v1::LINK_ACLS_EXACT);
  if (options.acls == "wildcards") settings.set_acls(v1::LINK_ACLS_WILDCARDS);
  if (options.acls == "none") settings.set_acls(v1::LINK_ACLS_NONE);
  if (!options.excluded_from_cut.empty() || options.uses_newest_offsets || options.uses_whole_cut)
    *settings.mutable_cut() = CutChoiceOf(options.excluded_from_cut, options.uses_newest_offsets);
  return settings;
}

absl::StatusOr<bool> ConfirmTakeOver(const LinkContext& context, v1::CreateLinkRequest request) {
  request.set_validate_only(true);
  ASSIGN_OR_RETURN(const auto plan, context.session.Call(&client::LinkAdmin::Create, request));
  return plan.existing_topics().empty() ||
         context.Confirm(
             ListText("These topics become copies, and refuse producers. The brokers "
                      "set the newer records aside that the source lacks, and delete those before "
                      "its log start. Groups get their offsets from the source, even if they have "
                      "read further here; leave those out with --groups. The topics get the "
                      "retention and the ACLs of the source:",
                      plan.existing_topics()));
}

std::string CreationText(const LinkOptions& options, const v1::CreateLinkResponse& response) {
  const int topics =
      response.new_topics_size() + (options.takes_over ? response.existing_topics_size() : 0);
  const std::string text = absl::StrCat(
      "The link ", options.name, " copies ", CountText(topics, "topic"), " from ", options.from,
      ". Follow it with 'conclave link describe ", options.name, " --watch'.\n");
  if (options.takes_over) return text;
  return text + ListText("\nThese topics exist here, so only a link with --take-over copies them:",
                         response.existing_topics());
}

absl::Status ChangeSettings(const LinkContext& context, const v1::LinkSettings& settings) {
  v1::AlterLinkRequest request;
  request.set_name(context.options.name);
  *request.mutable_settings() = settings;
  return context.session.Call(&client::LinkAdmin::Alter, request).status();
}

absl::StatusOr<int> SetPaused(const LinkContext& context, bool is_paused) {
  v1::LinkSettings settings;
  settings.set_is_paused(is_paused);
  RETURN_IF_ERROR(ChangeSettings(context, settings));
  return context.Print(
      {{"name", context.options.name}, {"is_paused", is_paused}},
      absl::StrCat("The link ", context.options.name,
                   is_paused ? " is paused. Resume it before the source deletes its new records.\n"
                             : " copies again.\n"));
}

}  // namespace

absl::StatusOr<int> CheckLink(const LinkContext& context) {
  v1::CheckLinkRequest request;
  ASSIGN_OR_RETURN(*request.mutable_source(), SourceOf(context));
  *request.mutable_settings() = SettingsOf(context.options);
  ASSIGN_OR_RETURN(const auto response, context.session.Call(&client::LinkAdmin::Check, request));
  context.Print(LinkJson(response), LinkCheckText(response));
  return response.problems().empty() && response.unknowns().empty() ? kDone : kRefused;
}

absl::StatusOr<int> CreateLink(const LinkContext& context) {
  v1::CreateLinkRequest request;
  request.set_name(context.options.name);
  ASSIGN_OR_RETURN(*request.mutable_source(), SourceOf(context));
  *request.mutable_settings() = SettingsOf(context.options);
  request.set_takes_over(context.options.takes_over);
  if (request.takes_over()) {
    ASSIGN_OR_RETURN(const bool is_confirmed, ConfirmTakeOver(context, request));
    if (!is_confirmed) return kRefused;
  }
  ASSIGN_OR_RETURN(const auto response, context.session.Call(&client::LinkAdmin::Create, request));
  return context.Print(LinkJson(response), CreationText(context.options, response));
}

absl::StatusOr<int> AlterLink(const LinkContext& context) {
  const LinkOptions& options = context.options;
  const v1::LinkSettings settings = SettingsOf(options);
  const bool has_settings = settings.ByteSizeLong() > 0;
  if (options.from.empty() && !has_settings) {
    Report(MakeError(v1::INVALID_REQUEST, "name a change, such as --rate, --topics or --from"));
    return kWrongUsage;
  }
  if (!options.from.empty()) {
    v1::ReconnectLinkRequest request;
    request.set_name(options.name);
    ASSIGN_OR_RETURN(*request.mutable_source(), SourceOf(context));
    RETURN_IF_ERROR(context.session.Call(&client::LinkAdmin::Reconnect, request).status());
  }
  std::string text = "The link " + options.name + " is changed.\n";
  if (settings.has_excluded_topics()) {
    ASSIGN_OR_RETURN(const v1::LinkStatus before, context.GetLink());
    if (const std::string& old = before.link().settings().excluded_topics(); !old.empty())
      text += "The new pattern replaces --exclude-topics '" + old +
              "'. To keep both, join them with |.\n";
  }
  if (has_settings) RETURN_IF_ERROR(ChangeSettings(context, settings));
  return context.Print({{"name", options.name}}, text);
}

absl::StatusOr<int> PauseLink(const LinkContext& context) { return SetPaused(context, true); }

absl::StatusOr<int> ResumeLink(const LinkContext& context) { return SetPaused(context, false); }

absl::StatusOr<int> RepairLink(const LinkContext& context) {
  ASSIGN_OR_RETURN(const auto topics, context.GetTopics());
  v1::RepairLinkRequest request;
  request.set_name(context.options.name);
  std::vector<std::string> problems;
  for (const v1::LinkedTopicStatus& topic : topics) {
    if (topic.state() != v1::LinkedTopicStatus::STOPPED) continue;
    // The request must not repair a topic that stops while the operator reads the question.
    request.add_topics(topic.name());
    for (const auto& partition : topic.partitions()) {
      if (partition.state() != v1::LinkedTopicStatus::STOPPED) continue;
      problems.push_back(
          absl::StrCat(topic.name(), "-", partition.partition(), ": ", partition.problem()));
    }
  }
  if (request.topics().empty())
    return context.Print({{"partitions", 0}}, "No partition is stopped.\n");
  if (!context.Confirm(ListText("These partitions are stopped:", problems) +
                       "They will skip the records that the source has deleted, and set those "
                       "aside that the source does not have.\n")) {
    return kRefused;
  }
  ASSIGN_OR_RETURN(const auto response, context.session.Call(&client::LinkAdmin::Repair, request));
  return context.Print(
      LinkJson(response),
      "The link copies " + CountText(response.partitions(), "partition") + " again.\n");
}

absl::StatusOr<int> DeleteLink(const LinkContext& context) {
  ASSIGN_OR_RETURN(const auto topics, context.GetTopics());
  std::vector<std::string> copies;
  for (const v1::LinkedTopicStatus& topic : topics) {
    if (topic.state() != v1::LinkedTopicStatus::PROMOTED) copies.push_back(topic.name());
  }
  ASSIGN_OR_RETURN(const v1::LinkStatus link, context.GetLink());
  v1::DeleteLinkRequest request;
  request.set_name(context.options.name);
  request.set_allow_loss(!copies.empty());
  if (request.allow_loss() &&
      !context.Confirm(ListText("These topics were not promoted, and may lack records of the "
                                "source. They will accept records from producers:",
                                copies) +
                       "If a take-over or a repair has not caught up, the last transactions may be "
                       "incomplete. Below feature level 6, they may also be aborted.\n")) {
    return kRefused;
  }
  RETURN_IF_ERROR(context.session.Call(&client::LinkAdmin::Delete, request).status());
  return context.Print({{"name", request.name()}}, "The link " + request.name() +
                                                       " is deleted. Its topics and ACLs stay.\n" +
                                                       LateWritesText(link));
}

}  // namespace conclave::tools
