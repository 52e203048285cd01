#ifndef CONCLAVE_COMMON_DATA_METADATA_ACL_SET_H_
#define CONCLAVE_COMMON_DATA_METADATA_ACL_SET_H_

#include <compare>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "conclave/v1/access.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// The ACLs of a cluster, and Kafka's rules for them: an ACL that denies a request wins over all
// that allow it, and a request without an ACL is denied. The time for a decision grows only with
// the logarithm of the number of ACLs.
class AclSet {
 public:
  struct Request {
    std::string_view principal;
    // The client's IP address in canonical form; see CanonicalIpAddress().
    std::string_view host;
    v1::AclOperation operation;
    v1::ResourceType type;
    std::string_view name;
    // The subject of the client's certificate, as an additional principal, such as
    // "User:CN=app,O=shop".
    std::string_view subject = {};
    // The principals of the user's roles and groups; see MembershipsOf().
    std::span<const std::string> memberships = {};
  };

  // These methods add or remove an ACL, and return false if nothing has changed. The ACL must have
  // passed CheckAcl().
  bool Add(const v1::Acl& acl);
  bool Remove(const v1::Acl& acl);
  bool Contains(const v1::Acl& acl) const;

  size_t size() const { return size_; }
  // Returns all ACLs, always in the same order.
  std::vector<v1::Acl> ToList() const;

  bool Allows(const Request& request) const;
  // Returns the ACL that decides the request; nullopt if none applies.
  std::optional<v1::Acl> Decide(const Request& request) const;
  // Returns true if the request would be allowed for at least one resource name. `request.name` is
  // ignored.
  bool AllowsSome(const Request& request) const;

  friend bool operator==(const AclSet&, const AclSet&) = default;

 private:
  struct Entry {
    std::string host;
    v1::AclOperation operation;
    bool deny;
    std::string canonical_host;

    friend auto operator<=>(const Entry&, const Entry&) = default;
  };
  using ByName = std::map<std::string, std::set<Entry>, std::less<>>;
  // The ACLs of one principal for one type of resource.
  struct Patterns {
    ByName literal;
    ByName prefixed;

    friend bool operator==(const Patterns&, const Patterns&) = default;
  };
  struct Found {
    std::string_view principal;
    const std::string* name = nullptr;
    bool prefixed = false;
    const Entry* entry = nullptr;
    v1::ResourceType type = v1::RESOURCE_TYPE_UNSPECIFIED;
  };

  static Entry EntryOf(const v1::Acl& acl);
  static v1::Acl ToAcl(const Found& found);
  static bool Applies(const Entry& entry, const Request& request);
  const Patterns* FindPatterns(std::string_view principal, v1::ResourceType type) const;
  // Finds the matching ACL for the request. If `literal_name` is false, only the ACLs for "*" and
  // for prefixes are considered.
  Found Find(const Request& request, bool literal_name) const;
  // Returns the ACL that decides the request. If no topic ACL matches a request to create a topic,
  // the Create ACLs of the cluster decide.
  Found FindDeciding(const Request& request) const;

  std::map<std::string, std::map<v1::ResourceType, Patterns>, std::less<>> by_principal_;
  size_t size_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_ACL_SET_H_
