#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_PROTOCOL_SELECTION_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_PROTOCOL_SELECTION_H_

#include <string>
#include <vector>

#include "broker/group/classic_generation.h"

namespace conclave::group {

// Returns true if all members of `group` support at least one of `protocols`.
bool SharesProtocol(const ClassicGeneration& group, const std::vector<MemberProtocol>& protocols);

// Selects the protocol of a generation. Each member votes for its most preferred protocol among
// those that all members support. The leader's preference breaks a tie. Returns an empty name if
// the members have no protocol in common.
std::string SelectProtocol(const ClassicGeneration& group);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_PROTOCOL_SELECTION_H_
