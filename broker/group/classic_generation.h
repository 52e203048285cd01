#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_GENERATION_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_GENERATION_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/time.h"

namespace conclave::group {

// A protocol that a member of a classic group supports. JoinGroupRequest explains these structs.
struct MemberProtocol {
  std::string name;
  std::string metadata;

  friend bool operator==(const MemberProtocol&, const MemberProtocol&) = default;
};

struct ClassicMember {
  // The id of a static member. Empty: the member is dynamic.
  std::string instance_id;
  std::string client_id;
  std::string client_host;
  Duration session_timeout;
  Duration rebalance_timeout;
  // The preferred protocol comes first.
  std::vector<MemberProtocol> protocols;
  std::string assignment;
  // The generation that this member sends instead of the group's generation. It is set when a
  // `consumer` group is converted to a classic group, and lasts until the next generation.
  std::optional<int32_t> own_generation = std::nullopt;

  // Returns nullptr if the member does not support this protocol.
  const MemberProtocol* Find(const std::string& protocol) const {
    for (const MemberProtocol& supported : protocols) {
      if (supported.name == protocol) return &supported;
    }
    return nullptr;
  }
  friend bool operator==(const ClassicMember&, const ClassicMember&) = default;
};

// The part of a classic group that is stored in __consumer_offsets.
struct ClassicGeneration {
  int32_t number = 0;
  std::string protocol_type;
  std::string protocol;
  // The id of the member that computes the assignments.
  std::string leader;
  // True after the leader has sent the assignments of this generation.
  bool is_assigned = false;
  std::map<std::string, ClassicMember> members;

  friend bool operator==(const ClassicGeneration&, const ClassicGeneration&) = default;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_GENERATION_H_
