#include "tests/history/transaction_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace conclave::history {

void TransactionChecker::Violate(const std::string& what) {
  if (violation_.empty()) violation_ = "transactions, rule " + what;
}

auto TransactionChecker::NewInstance(const std::string& transactional_id) -> Instance {
  InstanceState added{transactional_id};
  for (Instance i = 0; i < instances_.size(); ++i) {
    const InstanceState& other = instances_[i];
    if (other.transactional_id == transactional_id && other.is_initialized && !other.is_fenced)
      added.older.push_back(i);
  }
  instances_.push_back(std::move(added));
  return instances_.size() - 1;
}

void TransactionChecker::Initialized(Instance instance) {
  instances_.at(instance).is_initialized = true;
  for (const Instance older : instances_[instance].older) instances_[older].is_fenced = true;
}

auto TransactionChecker::Begin(Instance instance) -> Number {
  transactions_.push_back({instance});
  return std::ssize(transactions_) - 1;
}

std::string TransactionChecker::NewRecord(Number transaction, bool may_be_replaced) {
  const std::string value =
      absl::StrCat(transaction, "/", At(transaction).records++, may_be_replaced ? "?" : "");
  if (!may_be_replaced) At(transaction).lasting_values.insert(value);
  return value;
}

void TransactionChecker::BeginCommit(Number transaction) {
  At(transaction).impossible = instances_[At(transaction).instance].is_fenced
                                   ? "(d): a newer instance had fenced its producer"
                                   : nullptr;
}

void TransactionChecker::Seen(Number number) {
  if (number < 0 || number >= std::ssize(transactions_))
    return Violate(absl::StrCat("(a): nobody has begun transaction ", number));
  Transaction& transaction = At(number);
  transaction.is_committed = true;
  if (transaction.impossible == nullptr || transaction.is_excused) return;
  Violate(absl::StrCat(transaction.impossible, ", but transaction ", number, " of ",
                       instances_[transaction.instance].transactional_id, " has committed"));
}

void TransactionChecker::Committed(Number number) {
  Seen(number);
  const Transaction& transaction = At(number);
  if (!transaction.has_offset || transaction.is_excused) return;
  int64_t& offset = acknowledged_offsets_[instances_[transaction.instance].transactional_id];
  offset = std::max(offset, number);
}

void TransactionChecker::NotCommitted(Number transaction) {
  At(transaction).impossible = "(a): its producer was told that the commit has failed";
  if (At(transaction).is_committed) Seen(transaction);
}

void TransactionChecker::Polled(const std::string& value) {
  Number number = 0;
  Seen(absl::SimpleAtoi(value.substr(0, value.find('/')), &number) ? number : -1);
}

int64_t TransactionChecker::LowestOffset(const std::string& transactional_id) const {
  const auto found = acknowledged_offsets_.find(transactional_id);
  return found == acknowledged_offsets_.end() ? -1 : found->second;
}

void TransactionChecker::ReadOffset(int64_t lowest, int64_t offset) {
  if (offset >= 0) Seen(offset);
  if (offset < lowest)
    Violate(
        absl::StrCat("(e): a stable read shows offset ", offset, " after the commit of ", lowest));
}

void TransactionChecker::ReadStableOffset(int partition, int64_t lowest, int64_t offset) {
  if (offset < lowest)
    Violate(absl::StrCat("(h): the last stable offset of partition ", partition, " fell from ",
                         lowest, " to ", offset));
  stable_offsets_[partition] = std::max(stable_offsets_[partition], offset);
}

void TransactionChecker::CheckFinal(const std::vector<std::string>& values,
                                    const std::map<std::string, int64_t>& offsets,
                                    const std::vector<std::string>& copies) {
  std::multiset<std::string> stored;
  for (const std::string& value : values) {
    Polled(value);
    if (stored.contains(value)) Violate("(b): the final read has record " + value + " twice");
    if (!MayBeReplaced(value)) stored.insert(value);
  }
  for (const auto& [id, offset] : offsets) ReadOffset(LowestOffset(id), offset);
  for (Number number = 0; number < std::ssize(transactions_); ++number) {
    const Transaction& transaction = At(number);
    if (!transaction.is_committed || transaction.is_excused) continue;
    for (const std::string& value : transaction.lasting_values) {
      if (!stored.contains(value))
        Violate("(b) or (c): the final read lacks record " + value + " of a committed transaction");
    }
    if (transaction.has_offset &&
        offsets.at(instances_[transaction.instance].transactional_id) < number)
      Violate(absl::StrCat("(c): transaction ", number, " has committed without its offset"));
  }
  for (const std::string& copy : copies) {
    if (stored.extract(copy).empty())
      Violate("(f): the copy has record " + copy + " more often than its input");
  }
  for (const std::string& value : deleted_before_copy_) stored.erase(value);
  if (!stored.empty()) Violate("(f): the copy lacks record " + *stored.begin());
}

}  // namespace conclave::history
