#ifndef CONCLAVE_BROKER_GROUP_MEMBER_LOOKUP_H_
#define CONCLAVE_BROKER_GROUP_MEMBER_LOOKUP_H_

#include <cstddef>
#include <optional>
#include <set>
#include <string>

#include "broker/group/classic_membership.h"
#include "broker/group/group_runtime.h"
#include "common/base/types/ids.h"

namespace conclave::group {

// Answers questions about the current members of a group of any type. The image alone cannot do
// that, because it has only the last generation of a classic group. Not thread-safe.
class MemberLookup {
 public:
  // `runtime` and `classic` must exist as long as this object is used.
  explicit MemberLookup(const GroupRuntime& runtime) : runtime_(runtime) {}
  void set_classic(ClassicMembership& classic) { classic_ = &classic; }
  // Returns the component that manages classic groups; null if the coordinator does not serve
  // classic groups.
  ClassicMembership* classic() const { return classic_; }

  size_t Count(const std::string& group) const;
  // Returns true if the group has members that use the classic protocol.
  bool AreClassic(const std::string& group) const { return ClassicCount(group) > 0; }
  // Returns the topics to which a member subscribes, or of which a member still owns a partition.
  // Returns nullopt if the group has classic members whose topics are unknown.
  std::optional<std::set<TopicId>> TopicsInUse(const std::string& name) const;

 private:
  size_t ClassicCount(const std::string& group) const;

  const GroupRuntime& runtime_;
  ClassicMembership* classic_ = nullptr;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_MEMBER_LOOKUP_H_
