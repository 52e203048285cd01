#include "broker/link/sync/acl_scope.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::link {
namespace {

// Protects the groups for which somebody else than this link has created an ACL, other than for
// "*".
void ProtectGroupsWithOwnAcls(const MetadataImage& image, uint64_t link, AclScope& scope) {
  for (const v1::Acl& acl : image.security().acls->ToList()) {
    if (acl.resource_type() != v1::RESOURCE_TYPE_GROUP || image.links().AclsOf(link).Contains(acl))
      continue;
    for (auto group = scope.resources.lower_bound({v1::RESOURCE_TYPE_GROUP, acl.name()});
         group != scope.resources.end() &&
         (acl.prefixed() ? group->second.starts_with(acl.name()) : group->second == acl.name());
         ++group)
      scope.groups_with_own_acls.insert(group->second);
  }
}

}  // namespace

Future<AclScope> AclScope::Find(const LinkClusters& ends, const MirroredGroups& groups) {
  const MetadataImage image = ends.local.image();
  AclScope scope;
  if (image.links().Find(ends.link.id()) == nullptr) co_return scope;
  for (const auto& [name, group] : groups) {
    if (!group.error.ok() || group.positions.empty()) continue;
    scope.resources.emplace(v1::RESOURCE_TYPE_GROUP, name);
    if (group.HasMoved()) {
      scope.moved_groups.insert(name);
    } else if (group.has_other_topics) {
      scope.groups_with_other_offsets.insert(name);
    }
  }
  const NameFilter filter(ends.link.settings());
  const auto is_listed = [&](const std::string& name) {
    return groups.contains(name) &&
           (!groups.at(name).error.ok() || !groups.at(name).positions.empty());
  };
  std::set<std::string> unlisted;
  for (const v1::Acl& acl : image.links().AclsOf(ends.link.id()).ToList()) {
    if (acl.resource_type() == v1::RESOURCE_TYPE_GROUP && !is_listed(acl.name()) &&
        filter.SelectsGroup(acl.name()))
      unlisted.insert(acl.name());
  }
  for (const std::string& name : unlisted) {
    v1::CopyOffsetsRequest request;
    request.set_group(name);
    request.set_link_id(ends.link.id());
    // After an error, the next round asks again.
    const auto here = co_await ends.local.CopyOffsets(std::move(request));
    if (here.ok() && !here->has_members() && !here->has_other_topics())
      scope.resources.emplace(v1::RESOURCE_TYPE_GROUP, name);
  }
  if (ends.link.settings().groups().empty()) ProtectGroupsWithOwnAcls(image, ends.link.id(), scope);
  for (const auto& [name, topic] : CopiedTopicsOf(image, ends.link.id())) {
    scope.resources.emplace(v1::RESOURCE_TYPE_TOPIC, name);
    if (!ends.source.metadata()->GetTopic(name, topic.record.source_topic_id()).ok())
      scope.deleted_topics.insert(name);
  }
  for (const v1::Acl& acl : image.links().AclsOf(ends.link.id()).ToList()) {
    if (acl.resource_type() != v1::RESOURCE_TYPE_TOPIC || image.FindTopic(acl.name()) != nullptr ||
        std::ranges::count(ends.link.promoted_topics(), acl.name()) > 0)
      continue;
    scope.resources.emplace(v1::RESOURCE_TYPE_TOPIC, acl.name());
    scope.deleted_topics.insert(acl.name());
  }
  co_return scope;
}

}  // namespace conclave::link
