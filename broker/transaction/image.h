#ifndef CONCLAVE_BROKER_TRANSACTION_IMAGE_H_
#define CONCLAVE_BROKER_TRANSACTION_IMAGE_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "broker/coordinator/types.h"
#include "broker/transaction/transaction.h"
#include "common/types/ids.h"

namespace conclave::transaction {

// The transactional ids of one partition of __transaction_state, built from the records of that
// partition. The class is a value type; copying takes time in proportion to its size.
class TransactionImage {
 public:
  // Applies a record. If it is invalid, the image stays unchanged.
  absl::Status Apply(std::string_view key, std::optional<std::string_view> value);
  void Apply(const coordinator::Record& record);
  // Returns false if the key is invalid, or has a kind that only a newer version knows.
  static bool KnowsKey(std::string_view key) { return ParseKey(key).ok(); }

  const std::map<std::string, Transaction>& all() const { return all_; }
  // The transactional ids of the unfinished transactions, by the producer id of their batches.
  const std::map<ProducerId, std::string>& unfinished() const { return unfinished_; }
  // Returns nullptr if there is no such id. The pointer is valid until the image changes.
  const Transaction* Find(const std::string& transactional_id) const;

 private:
  std::map<std::string, Transaction> all_;
  std::map<ProducerId, std::string> unfinished_;
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_IMAGE_H_
