#ifndef CONCLAVE_BROKER_TRANSACTION_DESCRIPTION_H_
#define CONCLAVE_BROKER_TRANSACTION_DESCRIPTION_H_

#include <string>

#include "broker/transaction/transaction.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::transaction {

// Describes a transactional id for clients, without its partitions and groups.
v1::TransactionDescription Summarize(const std::string& transactional_id,
                                     const Transaction& transaction, BrokerId coordinator,
                                     WallTime now);
// Adds the transaction's consumer groups and partitions to `description`. Topics have only ids, no
// names.
void AddParticipants(const Transaction& transaction, v1::TransactionDescription& description);

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_DESCRIPTION_H_
