#include "broker/transaction/image.h"

#include <glog/logging.h>

#include <utility>

#include "common/base/error/status_macros.h"

namespace conclave::transaction {

absl::Status TransactionImage::Apply(std::string_view key, std::optional<std::string_view> value) {
  ASSIGN_OR_RETURN(const std::string id, ParseKey(key));
  std::optional<Transaction> next;
  if (value) {
    ASSIGN_OR_RETURN(next, ParseValue(*value));
  }
  if (const auto old = all_.extract(id); old && old.mapped().IsUnfinished())
    unfinished_.erase({old.mapped().IdOfBatches(), id});
  if (!next) return absl::OkStatus();
  if (next->IsUnfinished()) unfinished_.emplace(next->IdOfBatches(), id);
  all_.emplace(id, *std::move(next));
  return absl::OkStatus();
}

void TransactionImage::Apply(const coordinator::Record& record) {
  const absl::Status applied = Apply(record.key, record.value);
  CHECK(applied.ok()) << "this broker has created an invalid record: " << applied;
}

std::vector<std::string> TransactionImage::UnfinishedOf(ProducerId producer) const {
  std::vector<std::string> ids;
  for (auto it = unfinished_.lower_bound({producer, ""});
       it != unfinished_.end() && it->first == producer; ++it)
    ids.push_back(it->second);
  return ids;
}

const Transaction* TransactionImage::Find(const std::string& transactional_id) const {
  const auto found = all_.find(transactional_id);
  return found == all_.end() ? nullptr : &found->second;
}

}  // namespace conclave::transaction
