#include "broker/group/kafka_members.h"

#include <map>

namespace conclave::group {

void RemoveKafkaMembers(GroupRuntime& runtime, const MemberLookup& members,
                        const std::string& group, const std::string& reason, Now now) {
  if (members.AreClassic(group)) return members.classic()->RemoveAllMembers(group, reason, now);
  std::map<std::string, std::string> reasons;
  for (const auto& [id, member] : runtime.speculative().Find(group)->members) {
    if (member.description->polls) reasons[id] = reason;
  }
  if (!reasons.empty()) runtime.RemoveMembers(group, reasons, now);
}

}  // namespace conclave::group
