#ifndef CONCLAVE_BROKER_COORDINATOR_ACTIONS_H_
#define CONCLAVE_BROKER_COORDINATOR_ACTIONS_H_

#include <string>
#include <vector>

#include "broker/coordinator/types.h"

namespace conclave::coordinator {

// The I/O actions that a coordinator requests. Its driver, the code that does the I/O, must execute
// them in order.

// Append these records as one batch with acks=all. Then call Appended() or AppendFailed() before
// executing the next Append. After AppendFailed(), skip the later Append actions that were already
// taken, because the coordinator has undone them, too.
struct Append {
  AppendTicket ticket;
  std::vector<Record> records;
};

// Check whether this broker is still the leader of the partition in its leader epoch. Every replica
// in the ISR and the ELR must confirm this in answer to a message that was sent after this action.
// Then call LeadershipConfirmed() or LeadershipNotConfirmed(). Only one check runs at a time.
struct ConfirmLeadership {
  ReadRound round;
};

// Write a line to the broker's log.
struct LogLine {
  std::string text;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_ACTIONS_H_
