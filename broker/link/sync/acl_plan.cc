#include "broker/link/sync/acl_plan.h"

#include <algorithm>
#include <string_view>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/certificate_subject.h"

namespace conclave::link {
namespace {

// The key has the type, the name, and whether the name is a prefix.
using AclIndex =
    std::multimap<std::tuple<v1::ResourceType, std::string_view, bool>, const v1::Acl*>;

// `prefix_lengths` has the lengths of all prefixes in the index.
std::vector<const v1::Acl*> ApplyingAcls(const AclIndex& index,
                                         const std::set<size_t>& prefix_lengths,
                                         const AclResource& resource) {
  std::vector<const v1::Acl*> applying;
  const auto add = [&](std::string_view name, bool prefixed) {
    for (auto [found, end] = index.equal_range({resource.first, name, prefixed}); found != end;
         ++found)
      applying.push_back(found->second);
  };
  const std::string_view name = resource.second;
  add(name, false);
  add("*", false);
  for (auto length = prefix_lengths.begin();
       length != prefix_lengths.end() && *length <= name.size(); ++length)
    add(name.substr(0, *length), true);
  // The caller must know all ACLs that deny access before it adds one that allows access.
  std::ranges::stable_partition(applying, &v1::Acl::deny);
  return applying;
}

void PlanResource(const AclResource& resource, const std::vector<const v1::Acl*>& applying,
                  bool with_wildcards, AclPlan& plan) {
  AclSet& wanted = plan.wanted[resource];
  bool lacks_deny = false;
  for (const v1::Acl* original : applying) {
    v1::Acl acl = *original;
    acl.set_name(resource.second);
    acl.set_prefixed(false);
    const bool is_wildcard =
        original->prefixed() || original->name() == "*" || acl.principal() == "User:*";
    absl::Status valid = CheckSourceAcl(acl);
    valid.Update(CheckAcl(*original));
    if (!valid.ok()) {
      lacks_deny = lacks_deny || acl.deny();
      plan.omissions.insert(absl::StrCat(
          "the ACL '", SourceText(ToText(*original)), "' is not copied",
          acl.deny() ? ", and neither is any ACL that allows something on the same names: " : ": ",
          SourceText(std::string(valid.message()))));
    } else if (!acl.deny() && is_wildcard && !with_wildcards) {
      plan.wildcards.Add(*original);
    } else if (acl.deny() || !lacks_deny) {
      wanted.Add(acl);
    }
  }
}

AclSet ValidAcls(const std::vector<v1::Acl>& acls) {
  AclSet valid;
  for (const v1::Acl& acl : acls) {
    if (CheckAcl(acl).ok()) valid.Add(acl);
  }
  return valid;
}

// `denial` has a literal name. Any user may be a member of a role or a group.
bool MayRestrict(const v1::Acl& denial, const v1::Acl& acl) {
  const auto is_for_several = [](const v1::Acl& each) {
    return each.principal() == "User:*" || !each.principal().starts_with(kUserPrefix);
  };
  return !acl.deny() && acl.resource_type() == denial.resource_type() &&
         (acl.prefixed() ? denial.name().starts_with(acl.name())
                         : acl.name() == "*" || acl.name() == denial.name()) &&
         (acl.principal() == denial.principal() || is_for_several(acl) || is_for_several(denial));
}

}  // namespace

absl::Status CheckSourceAcl(const v1::Acl& acl) {
  RETURN_IF_ERROR(CheckAcl(acl));
  if (!acl.principal().starts_with(kUserPrefix)) {
    return MakeError(v1::POLICY_VIOLATION,
                     "a role or a group can have other members here. Check them, and create the "
                     "ACLs with 'conclave acl create'");
  }
  return CheckSubject(UserNameIn(acl.principal()));
}

absl::StatusOr<AclPlan> AclPlan::Make(const std::vector<v1::Acl>& source,
                                      const std::set<AclResource>& resources, bool with_wildcards) {
  constexpr size_t kMaxApplyingAcls = 500'000;
  AclIndex index;
  std::set<size_t> prefix_lengths;
  for (const v1::Acl& acl : source) {
    index.insert({{acl.resource_type(), acl.name(), acl.prefixed()}, &acl});
    if (acl.prefixed()) prefix_lengths.insert(acl.name().size());
  }
  AclPlan plan;
  size_t count = 0;
  for (const AclResource& resource : resources) {
    // An ACL for a group with this name would apply to all groups.
    if (resource.second == "*") continue;
    const auto applying = ApplyingAcls(index, prefix_lengths, resource);
    if (count += applying.size(); count > kMaxApplyingAcls)
      return MakeError(v1::POLICY_VIOLATION,
                       "too many ACLs of the source apply to the linked topics and groups. Use "
                       "--acls none, and create ACLs with prefixes instead");
    PlanResource(resource, applying, with_wildcards, plan);
  }
  return plan;
}

bool AclPlan::LeaveAlone(const std::string& group, const AclSet& present) {
  const bool lacks_permission = AllowNothingNew({v1::RESOURCE_TYPE_GROUP, group}, present);
  const auto planned = wanted.extract({v1::RESOURCE_TYPE_GROUP, group});
  if (!planned) return false;
  for (const v1::Acl& acl : planned.mapped().ToList()) {
    if (present.Contains(acl)) continue;
    omissions.insert(absl::StrCat("the ACL '", SourceText(ToText(acl)),
                                  "' is not copied, because the group is in use here. Create it "
                                  "with 'conclave acl create --deny'"));
  }
  return lacks_permission;
}

bool AclPlan::AllowNothingNew(const AclResource& resource, const AclSet& present) {
  const auto planned = wanted.find(resource);
  if (planned == wanted.end()) return false;
  const size_t before = planned->second.size();
  for (const v1::Acl& acl : planned->second.ToList()) {
    if (!acl.deny() && !present.Contains(acl)) planned->second.Remove(acl);
  }
  return planned->second.size() < before;
}

void AclPlan::ReportSurplus(const std::vector<v1::Acl>& own, const std::vector<v1::Acl>& source) {
  const AclSet at_source = ValidAcls(source);
  for (const v1::Acl& acl : own) {
    if (at_source.Contains(acl)) continue;
    const bool is_for_all = !acl.prefixed() && acl.name() == "*";
    const auto first = wanted.lower_bound({acl.resource_type(), is_for_all ? "" : acl.name()});
    if (first == wanted.end() || first->first.first != acl.resource_type() ||
        first->second.Contains(acl))
      continue;
    const std::string& name = first->first.second;
    if (!is_for_all && !(acl.prefixed() ? name.starts_with(acl.name()) : name == acl.name()))
      continue;
    omissions.insert(absl::StrCat(
        "the ACL '", SourceText(ToText(acl)),
        "' exists only here. If it was revoked at the source, run 'conclave acl delete'"));
  }
}

void AclPlan::KeepNeededDenials(const std::vector<v1::Acl>& copied, const std::vector<v1::Acl>& own,
                                const std::vector<v1::Acl>& source) {
  const AclSet at_source = ValidAcls(source);
  for (const v1::Acl& denial : copied) {
    const auto planned = wanted.find({denial.resource_type(), denial.name()});
    if (!denial.deny() || planned == wanted.end() || planned->second.Contains(denial)) continue;
    const auto restricted = std::ranges::find_if(own, [&](const v1::Acl& acl) {
      return MayRestrict(denial, acl) && !at_source.Contains(acl);
    });
    if (restricted == own.end()) continue;
    planned->second.Add(denial);
    omissions.insert(
        absl::StrCat("the source has removed the ACL '", SourceText(ToText(denial)),
                     "'. It stays, because '", SourceText(ToText(*restricted)),
                     "' exists only here. Remove one of them with 'conclave acl delete'"));
  }
}

void AclPlan::KeepDenialsOf(const std::set<std::string>& topics,
                            const std::vector<v1::Acl>& copied) {
  for (const v1::Acl& acl : copied) {
    if (acl.deny() && acl.resource_type() == v1::RESOURCE_TYPE_TOPIC && topics.contains(acl.name()))
      wanted[{v1::RESOURCE_TYPE_TOPIC, acl.name()}].Add(acl);
  }
}

bool AclPlan::OnlyRevoke(const std::string& group, const AclSet& present,
                         const std::vector<v1::Acl>& copied) {
  const AclResource resource{v1::RESOURCE_TYPE_GROUP, group};
  if (!wanted.contains(resource)) return false;
  const AclSet at_source = wanted.at(resource);
  const bool lacks_permission = LeaveAlone(group, present);
  std::vector<v1::Acl> missing_denials = at_source.ToList();
  std::erase_if(missing_denials,
                [&](const v1::Acl& acl) { return !acl.deny() || present.Contains(acl); });
  AclSet& kept = wanted[resource];
  for (const v1::Acl& acl : copied) {
    if (acl.resource_type() != resource.first || acl.name() != group) continue;
    const bool is_denied = std::ranges::any_of(
        missing_denials, [&](const v1::Acl& denial) { return MayRestrict(denial, acl); });
    if (acl.deny() || (at_source.Contains(acl) && !is_denied)) kept.Add(acl);
  }
  return lacks_permission;
}

}  // namespace conclave::link
