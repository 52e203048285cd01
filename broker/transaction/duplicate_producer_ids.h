#ifndef CONCLAVE_BROKER_TRANSACTION_DUPLICATE_PRODUCER_IDS_H_
#define CONCLAVE_BROKER_TRANSACTION_DUPLICATE_PRODUCER_IDS_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/transaction/image.h"
#include "common/base/types/ids.h"

namespace conclave::transaction {

// The producer ids that version 0.2.0 has given to more than one transactional id. A partition
// cannot tell such producers apart, so it may mistake one producer's batch for a duplicate of
// another producer's batch. docs/decisions/0059-producer-ids.md explains how the coordinator
// separates them.
//
// The object describes the image at the start of a coordinator, and does not change afterwards.
class DuplicateProducerIds {
 public:
  DuplicateProducerIds() = default;
  explicit DuplicateProducerIds(const TransactionImage& image);

  bool Contains(ProducerId producer) const { return owners_.contains(producer); }
  // The transactional ids that use each shared producer id, or have just stopped using it.
  const std::map<ProducerId, std::set<std::string>>& owners() const { return owners_; }
  // Returns the transactional ids whose ongoing transaction may have lost records, and therefore
  // must not commit. `image` is the current state.
  std::vector<std::string> MustAbort(const TransactionImage& image) const;

 private:
  std::map<ProducerId, std::set<std::string>> owners_;
  std::vector<std::string> unsafe_;
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_DUPLICATE_PRODUCER_IDS_H_
