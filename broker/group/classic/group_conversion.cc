#include "broker/group/classic/group_conversion.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/group/classic/consumer_format.h"
#include "broker/group/rebalance.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

absl::Status NotConvertible(const std::string& name, absl::string_view why) {
  return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "group ", name,
                   " uses Kafka's classic protocol and cannot change it while it has "
                   "members, because ",
                   why, ". Stop all members first, or choose another group");
}

// Returns the name of a custom assignor that the group uses or may select; empty if there is none.
std::string CustomAssignorOf(const ClassicGeneration& group, bool is_stable) {
  if (!IsStandardAssignor(group.protocol) && !group.protocol.empty()) return group.protocol;
  if (is_stable) return "";
  for (const auto& [id, member] : group.members) {
    for (const MemberProtocol& protocol : member.protocols) {
      if (!IsStandardAssignor(protocol.name)) return protocol.name;
    }
  }
  return "";
}

// Gives `member` those of `partitions` that are not in `taken` yet.
void HoldUnlessTaken(Member& member, const PartitionSet& partitions, PartitionSet& taken) {
  for (const PartitionId& partition : partitions) {
    if (!taken.insert(partition).second) continue;
    member.held[partition] = {member.description->classic->generation, GroupEpoch(0)};
    member.target.insert(partition);
  }
}

}  // namespace

bool IsStandardAssignor(const std::string& protocol) {
  return protocol == "range" || protocol == "roundrobin" || protocol == "sticky" ||
         protocol == "cooperative-sticky";
}

absl::StatusOr<std::map<std::string, Member>> ConvertedMembers(const std::string& name,
                                                               const ClassicGeneration& group,
                                                               bool is_stable,
                                                               const TopicView& topics,
                                                               const CoordinatorConfig& config) {
  if (group.protocol_type != kConsumerProtocolType)
    return NotConvertible(name, absl::StrCat("its protocol type is ", group.protocol_type));
  const std::string custom = CustomAssignorOf(group, is_stable);
  std::map<std::string, Member> members;
  PartitionSet taken;
  for (const auto& [id, classic] : group.members) {
    auto description = DescriptionOfClassic(classic, config);
    if (!description.ok()) return NotConvertible(name, description.status().message());
    const auto assignment = ReadAssignment(classic.assignment, topics);
    if (!assignment.ok()) return NotConvertible(name, assignment.status().message());
    if (assignment->has_user_data && !custom.empty())
      return NotConvertible(name, absl::StrCat("its assignor ", custom, " sends user data"));
    description->classic->generation = GroupEpoch(classic.own_generation.value_or(group.number));
    members[id].description = *std::move(description);
    HoldUnlessTaken(members[id], assignment->partitions, taken);
  }
  if (!is_stable && !custom.empty()) {
    return MakeError(v1::COORDINATOR_LOAD_IN_PROGRESS, "group ", name,
                     " may be rebalancing with the custom assignor ", custom,
                     ", and can change its protocol only afterwards; retry");
  }
  // A cooperative member reads its partitions during a rebalance, when it has no assignment. It may
  // also still be revoking partitions that are missing in its last assignment.
  for (auto& [id, member] : members) {
    HoldUnlessTaken(member, OwnedInSubscriptions(member.description->classic->protocols, topics),
                    taken);
  }
  return members;
}

void WriteConsumerGroup(GroupRecordWriter& writer, const std::string& name,
                        std::map<std::string, Member> members) {
  // The epoch must exceed all earlier epochs and generations, so that old commits stay fenced.
  Group header;
  if (const Group* stored = writer.image().Find(name)) {
    header.epoch = stored->epoch;
    if (stored->classic) writer.Put(GenerationTombstone(name));
  }
  for (const auto& [id, member] : members)
    header.epoch = std::max(header.epoch, member.description->classic->generation);
  ++header.epoch;
  header.reason = "the group has changed from the classic protocol";
  writer.Put(RecordOfGroup(name, header));
  for (auto& [id, member] : members) {
    member.epoch = header.epoch;
    writer.Put(RecordOfMember(name, id, *member.description));
    writer.Put(RecordOfTarget(name, id, member.target));
    writer.Put(RecordOfHolding(name, id, member));
  }
}

void WriteClassicGroup(GroupRecordWriter& writer, const std::string& name,
                       const TopicView& topics) {
  const Group& group = *writer.image().Find(name);
  ClassicGeneration generation;
  generation.number = group.epoch.value();
  generation.protocol_type = kConsumerProtocolType;
  for (const auto& [id, member] : group.members) {
    const MemberDescription& sent = *member.description;
    // The group may be converted again before its next generation. The assignment then shows which
    // partitions the member may be reading.
    PartitionSet delivered;
    for (const auto& [partition, held] : member.held) {
      if (held.since <= sent.classic->generation) delivered.insert(partition);
    }
    generation.members[id] = {.instance_id = sent.instance_id,
                              .client_id = sent.client_id,
                              .client_host = sent.client_host,
                              .session_timeout = sent.session_timeout,
                              .rebalance_timeout = sent.rebalance_timeout,
                              .protocols = sent.classic->protocols,
                              .assignment = WriteAssignment(delivered, topics),
                              .own_generation = sent.classic->generation.value()};
  }
  for (const auto& [id, member] : generation.members) RemoveMember(writer, name, id);
  writer.Put(RecordOfGeneration(name, generation));
}

}  // namespace conclave::group
