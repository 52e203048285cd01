#ifndef CONCLAVE_BROKER_TRANSACTION_IMAGE_H_
#define CONCLAVE_BROKER_TRANSACTION_IMAGE_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/coordinator/types.h"
#include "broker/transaction/transaction.h"
#include "common/base/types/ids.h"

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
  // The unfinished transactions: the producer id of their batches, and their transactional id.
  using Unfinished = std::set<std::pair<ProducerId, std::string>>;
  const Unfinished& unfinished() const { return unfinished_; }
  // Returns the transactional ids whose unfinished transaction has this producer id. Only a
  // producer id from version 0.2.0 can have more than one; see DuplicateProducerIds.
  std::vector<std::string> UnfinishedOf(ProducerId producer) const;
  // Returns nullptr if there is no such id. The pointer is valid until the image changes.
  const Transaction* Find(const std::string& transactional_id) const;

 private:
  std::map<std::string, Transaction> all_;
  Unfinished unfinished_;
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_IMAGE_H_
