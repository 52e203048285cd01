#include "common/data/metadata/acl_set.h"

#include <algorithm>

#include "common/data/config/ip_address.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/certificate_subject.h"

namespace conclave {
namespace {

constexpr std::string_view kAllUsers = "User:*";
constexpr size_t kOwnPrincipals = 3;

// Returns the user's own principals first, and then its memberships.
std::string_view PrincipalAt(const AclSet::Request& request, size_t index) {
  if (index >= kOwnPrincipals) return request.memberships[index - kOwnPrincipals];
  const std::string_view own[kOwnPrincipals] = {request.principal, request.subject, kAllUsers};
  return own[index];
}

bool IsImplied(v1::AclOperation wanted, v1::AclOperation allowed) {
  if (wanted == v1::ACL_OPERATION_DESCRIBE_CONFIGS)
    return allowed == v1::ACL_OPERATION_ALTER_CONFIGS;
  return wanted == v1::ACL_OPERATION_DESCRIBE &&
         (allowed == v1::ACL_OPERATION_READ || allowed == v1::ACL_OPERATION_WRITE ||
          allowed == v1::ACL_OPERATION_DELETE || allowed == v1::ACL_OPERATION_ALTER);
}

// Calls `visit` for each element of the map whose key is a prefix of `name`, the longest first.
template <class Map, class Visit>
void ForEachPrefix(const Map& map, std::string_view name, const Visit& visit) {
  while (!name.empty()) {
    auto candidate = map.upper_bound(name);
    if (candidate == map.begin()) return;
    const std::string& key = (--candidate)->first;
    const auto common = static_cast<size_t>(std::ranges::mismatch(key, name).in1 - key.begin());
    if (common == key.size()) visit(*candidate);
    name = name.substr(0, common == key.size() ? common - 1 : common);
  }
}

}  // namespace

AclSet::Entry AclSet::EntryOf(const v1::Acl& acl) {
  return {acl.host(), acl.operation(), acl.deny(), CanonicalIpAddress(acl.host()).value_or("*")};
}

v1::Acl AclSet::ToAcl(const Found& found) {
  v1::Acl acl;
  acl.set_resource_type(found.type);
  acl.set_name(*found.name);
  acl.set_prefixed(found.prefixed);
  acl.set_principal(std::string(found.principal));
  acl.set_host(found.entry->host);
  acl.set_operation(found.entry->operation);
  acl.set_deny(found.entry->deny);
  return acl;
}

bool AclSet::Add(const v1::Acl& acl) {
  Patterns& patterns = by_principal_[acl.principal()][acl.resource_type()];
  ByName& names = acl.prefixed() ? patterns.prefixed : patterns.literal;
  const bool is_new = names[acl.name()].insert(EntryOf(acl)).second;
  size_ += is_new ? 1 : 0;
  return is_new;
}

bool AclSet::Remove(const v1::Acl& acl) {
  if (!Contains(acl)) return false;
  auto& by_type = by_principal_.at(acl.principal());
  Patterns& patterns = by_type.at(acl.resource_type());
  ByName& names = acl.prefixed() ? patterns.prefixed : patterns.literal;
  names.at(acl.name()).erase(EntryOf(acl));
  // Sets with the same ACLs must compare equal, so empty entries are removed.
  if (names.at(acl.name()).empty()) names.erase(acl.name());
  if (patterns.literal.empty() && patterns.prefixed.empty()) by_type.erase(acl.resource_type());
  if (by_type.empty()) by_principal_.erase(acl.principal());
  --size_;
  return true;
}

bool AclSet::Contains(const v1::Acl& acl) const {
  const Patterns* patterns = FindPatterns(acl.principal(), acl.resource_type());
  if (patterns == nullptr) return false;
  const ByName& names = acl.prefixed() ? patterns->prefixed : patterns->literal;
  const auto entries = names.find(acl.name());
  return entries != names.end() && entries->second.contains(EntryOf(acl));
}

std::vector<v1::Acl> AclSet::ToList() const {
  std::vector<v1::Acl> acls;
  for (const auto& [principal, by_type] : by_principal_) {
    for (const auto& [type, patterns] : by_type) {
      for (const bool prefixed : {false, true}) {
        for (const auto& [name, entries] : prefixed ? patterns.prefixed : patterns.literal) {
          for (const Entry& entry : entries)
            acls.push_back(ToAcl({principal, &name, prefixed, &entry, type}));
        }
      }
    }
  }
  return acls;
}

const AclSet::Patterns* AclSet::FindPatterns(std::string_view principal,
                                             v1::ResourceType type) const {
  const auto by_type = by_principal_.find(principal);
  if (by_type == by_principal_.end()) return nullptr;
  const auto patterns = by_type->second.find(type);
  return patterns == by_type->second.end() ? nullptr : &patterns->second;
}

bool AclSet::Applies(const Entry& entry, const Request& request) {
  if (entry.canonical_host != "*" && entry.canonical_host != request.host) return false;
  return entry.operation == v1::ACL_OPERATION_ALL || entry.operation == request.operation ||
         (!entry.deny && IsImplied(request.operation, entry.operation));
}

AclSet::Found AclSet::Find(const Request& request, bool literal_name) const {
  Found best;
  const auto search = [&](std::string_view principal, bool may_allow) {
    const Patterns* patterns = FindPatterns(principal, request.type);
    if (patterns == nullptr) return;
    const auto consider = [&](const ByName::value_type& named, bool prefixed) {
      for (const Entry& entry : named.second) {
        const bool would_win = best.entry == nullptr || (entry.deny && !best.entry->deny);
        if (would_win && (may_allow || entry.deny) && Applies(entry, request))
          best = {principal, &named.first, prefixed, &entry, request.type};
      }
    };
    for (const std::string_view name : {literal_name ? request.name : "", std::string_view("*")}) {
      const auto named = patterns->literal.find(name);
      if (named != patterns->literal.end()) consider(*named, false);
    }
    ForEachPrefix(patterns->prefixed, request.name,
                  [&](const auto& named) { consider(named, true); });
  };
  for (size_t i = 0; i < kOwnPrincipals + request.memberships.size(); ++i) {
    const std::string_view principal = PrincipalAt(request, i);
    // A user whose name only looks like a subject must not get the permissions of that certificate.
    search(principal, principal == request.subject || !IsSubject(UserNameIn(principal)));
  }
  // A group without a name means that the groups of a token are unknown. It may then be in any
  // group.
  if (std::ranges::find(request.memberships, kTokenGroupPrefix) == request.memberships.end())
    return best;
  for (auto group = by_principal_.lower_bound(kTokenGroupPrefix);
       group != by_principal_.end() && group->first.starts_with(kTokenGroupPrefix); ++group)
    search(group->first, /*may_allow=*/false);
  return best;
}

AclSet::Found AclSet::FindDeciding(const Request& request) const {
  const Found found = Find(request, /*literal_name=*/true);
  const bool creates_topic =
      request.operation == v1::ACL_OPERATION_CREATE && request.type == v1::RESOURCE_TYPE_TOPIC;
  if (found.entry != nullptr || !creates_topic) return found;
  return Find({request.principal, request.host, request.operation, v1::RESOURCE_TYPE_CLUSTER,
               kClusterResource, request.subject, request.memberships},
              /*literal_name=*/true);
}

bool AclSet::Allows(const Request& request) const {
  const Entry* entry = FindDeciding(request).entry;
  return entry != nullptr && !entry->deny;
}

std::optional<v1::Acl> AclSet::Decide(const Request& request) const {
  const Found found = FindDeciding(request);
  if (found.entry == nullptr) return std::nullopt;
  return ToAcl(found);
}

bool AclSet::AllowsSome(const Request& request) const {
  for (size_t i = 0; i < kOwnPrincipals + request.memberships.size(); ++i) {
    const std::string_view principal = PrincipalAt(request, i);
    const Patterns* patterns = FindPatterns(principal, request.type);
    if (patterns == nullptr) continue;
    for (const bool prefixed : {false, true}) {
      for (const auto& [name, entries] : prefixed ? patterns->prefixed : patterns->literal) {
        // A prefix matches infinitely many names, so only another prefix or "*" can deny all of
        // them.
        const bool is_all = !prefixed && name == "*";
        Request named = request;
        named.name = is_all ? std::string_view() : name;
        const Entry* entry = Find(named, /*literal_name=*/!prefixed).entry;
        if (entry != nullptr && !entry->deny) return true;
      }
    }
  }
  return false;
}

}  // namespace conclave
