#ifndef CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_JSON_H_
#define CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_JSON_H_

#include <nlohmann/json.hpp>

#include "broker/log/derived/producer_state.h"
#include "broker/log/derived/transaction_index.h"

namespace conclave::log {

// Converts producers to the JSON array `producers` that several files contain; see
// docs/formats-log.md.
nlohmann::json ProducersToJson(const ProducerState::Producers& producers);
// Parses the result of ProducersToJson(). Throws nlohmann::json::exception if `array` has another
// form.
ProducerState::Producers ProducersFromJson(const nlohmann::json& array);

// These functions convert transactions to and from the JSON object `transactions` in the file
// `producers`.
nlohmann::json TransactionsToJson(const TransactionIndex& index);
TransactionIndex TransactionsFromJson(const nlohmann::json& object);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_JSON_H_
