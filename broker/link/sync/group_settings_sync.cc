#include "broker/link/sync/group_settings_sync.h"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_settings.h"
#include "broker/link/sync/acl_scope.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/executor/future.h"
#include "common/data/config/group_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/topic.h"

namespace conclave::link {
namespace {

// Adds the missing settings to `request`. Returns the differences that the link cannot remove.
std::vector<std::string> PlanGroupSettings(const std::string& name, const SourceSettings& source,
                                           const ConfigMap& here, v1::UpdateLinkRequest& request) {
  std::vector<std::string> omissions;
  const std::string named = absl::StrCat("group ", SourceText(name), ": ");
  v1::UpdateLinkRequest::Group group;
  group.set_name(name);
  for (const auto& [key, value] : source.values) {
    const absl::StatusOr<std::string> checked = GroupSettings().Check(key, value);
    if (here.contains(key) && here.at(key) == checked.value_or(value)) continue;
    if (source.own.contains(key) && checked.ok()) {
      (*group.mutable_configs())[key] = *checked;
    } else if (source.own.contains(key)) {
      omissions.push_back(absl::StrCat(named, "Conclave does not accept ", key, "=", value));
    } else if (here.contains(key)) {
      omissions.push_back(
          absl::StrCat(named, key, " is set only here; see 'conclave config unset --group'"));
    }
  }
  // The controller may refuse the topic for dead letters. That must not stop the other settings.
  if (group.configs().contains(kDeadLetterTopic)) {
    v1::UpdateLinkRequest::Group& apart = *request.add_groups();
    apart.set_name(name);
    (*apart.mutable_configs())[kDeadLetterTopic] = group.configs().at(kDeadLetterTopic);
    group.mutable_configs()->erase(kDeadLetterTopic);
  }
  if (!group.configs().empty()) *request.add_groups() = std::move(group);
  return omissions;
}

Future<absl::Status> SyncSomeGroups(const LinkClusters& ends, const MirroredGroups& groups,
                                    std::vector<std::string> names,
                                    std::vector<std::string>& omissions) {
  const auto omit = [&](const v1::UpdateLinkRequest::Group& group, const auto& why) {
    const bool discards = group.configs().contains(kDeadLetterTopic) &&
                          !group.configs().at(kDeadLetterTopic).empty() &&
                          ResolveShareGroupConfig(ends.local.image().ConfigsOfGroup(group.name()))
                              .dead_letter_topic.empty();
    if (!discards && groups.at(group.name()).HasMoved()) return;
    omissions.push_back(
        absl::StrCat(discards ? "the topic for dead letters of group " : "some settings of group ",
                     SourceText(group.name()),
                     discards ? " is not set here, so the group would discard failed jobs: "
                              : " are not copied: ",
                     why));
  };
  CO_ASSIGN_OR_RETURN(const auto all, co_await ReadSettings(ends.source, "", SettingsOwner::kGroup,
                                                            std::move(names)));
  v1::UpdateLinkRequest request;
  request.set_link_id(ends.link.id());
  for (const auto& [name, read] : all) {
    if (!read.ok()) {
      omissions.push_back(absl::StrCat("some settings of group ", SourceText(name),
                                       " are not copied: ", read.status().message()));
      continue;
    }
    const std::vector<std::string> differences =
        PlanGroupSettings(name, *read, ends.local.image().ConfigsOfGroup(name), request);
    if (!groups.at(name).HasMoved())
      omissions.insert(omissions.end(), differences.begin(), differences.end());
  }
  if (request.groups().empty()) co_return absl::OkStatus();
  const AclScope scope = co_await AclScope::Find(ends, groups);
  for (const auto& group : std::exchange(*request.mutable_groups(), {})) {
    if (ends.local.image().feature_level() < kCutLevel) {
      omit(group, "run 'conclave cluster upgrade'");
    } else if (groups.at(group.name()).HasMoved()) {
      omit(group,
           "it has been used in this cluster. If that was a trial, run 'conclave group delete'");
    } else if (groups.at(group.name()).has_other_topics) {
      // Otherwise the source could change any group here by committing an offset under its name.
      omit(group, "it has other offsets here than those that the link copies");
    } else if (scope.groups_with_own_acls.contains(group.name())) {
      omit(group,
           "it has ACLs of its own here. To allow it, run 'conclave link alter --groups' with this "
           "group and all others that the link should copy");
    } else {
      *request.add_groups() = group;
    }
  }
  if (request.groups().empty()) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto response, co_await ends.local.Update(request));
  for (int i = 0; i < request.groups_size(); ++i) {
    if (response.results(i).code() != v1::NONE)
      omit(request.groups(i), response.results(i).message());
  }
  co_return absl::OkStatus();
}

}  // namespace

Future<absl::StatusOr<std::vector<std::string>>> SyncGroupSettings(const LinkClusters& ends,
                                                                   const MirroredGroups& groups) {
  constexpr size_t kSettingsAtOnce = 100;
  std::vector<std::string> omissions;
  std::vector<std::string> names;
  for (const auto& [name, group] : groups) {
    if (group.error.ok() && group.can_have_settings && !group.positions.empty() &&
        (group.is_share_group || !group.HasMoved()))
      names.push_back(name);
    if (names.size() == kSettingsAtOnce)
      CO_RETURN_IF_ERROR(
          co_await SyncSomeGroups(ends, groups, std::exchange(names, {}), omissions));
  }
  if (!names.empty()) CO_RETURN_IF_ERROR(co_await SyncSomeGroups(ends, groups, names, omissions));
  co_return omissions;
}

}  // namespace conclave::link
