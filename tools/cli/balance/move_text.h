#ifndef CONCLAVE_TOOLS_CLI_BALANCE_MOVE_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_MOVE_TEXT_H_

#include <cstdint>
#include <string>

#include "conclave/v1/balance.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave::tools {

// Returns the name of a replica move's reason, for tables and JSON, such as "full_disk".
std::string ReasonName(v1::MoveReason reason);

// Returns a number with a noun, such as "1 move" or "2 moves".
std::string CountText(int64_t count, const std::string& noun);

// Returns an estimated time in a fitting unit, such as "40 s", "3 min" or "2 h 5 min".
std::string RemainingTimeText(int64_t seconds);

// Returns what a move changes, such as "1,2,3 -> 1,2,4" or "broker 2 -> /disk2".
std::string ChangeText(const v1::MoveDescription& move);

// Returns "broker 2" or "directory /disk2 of broker 2". `directory` is empty for a whole broker.
std::string DecommissionSubject(int32_t broker, const std::string& directory);

// Returns how much of a decommission is done, from 0 to 100. It is 100 only if no replica is left.
int PercentDone(const v1::DecommissionProgress& progress);

// Returns three lines: which partitions are blocked, the cause, and the next step.
std::string BlockedText(const v1::BlockedMoves& blocked);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_MOVE_TEXT_H_
