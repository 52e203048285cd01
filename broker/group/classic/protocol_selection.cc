#include "broker/group/classic/protocol_selection.h"

#include <algorithm>
#include <map>

namespace conclave::group {
namespace {

bool AllSupport(const ClassicGeneration& group, const std::string& protocol) {
  return std::ranges::all_of(
      group.members, [&](const auto& entry) { return entry.second.Find(protocol) != nullptr; });
}

}  // namespace

bool SharesProtocol(const ClassicGeneration& group, const std::vector<MemberProtocol>& protocols) {
  return std::ranges::any_of(
      protocols, [&](const MemberProtocol& protocol) { return AllSupport(group, protocol.name); });
}

std::string SelectProtocol(const ClassicGeneration& group) {
  const auto leader = group.members.find(group.leader);
  if (leader == group.members.end()) return "";
  std::map<std::string, int> votes;
  for (const MemberProtocol& protocol : leader->second.protocols) {
    if (AllSupport(group, protocol.name)) votes[protocol.name] = 0;
  }
  for (const auto& [id, member] : group.members) {
    const auto choice = std::ranges::find_if(
        member.protocols, [&](const MemberProtocol& p) { return votes.contains(p.name); });
    if (choice != member.protocols.end()) ++votes[choice->name];
  }
  std::string selected;
  int most = 0;
  for (const MemberProtocol& protocol : leader->second.protocols) {
    const auto count = votes.find(protocol.name);
    if (count == votes.end() || count->second <= most) continue;
    selected = protocol.name;
    most = count->second;
  }
  return selected;
}

}  // namespace conclave::group
