#ifndef CONCLAVE_TESTS_HISTORY_TRANSACTION_CHECKER_H_
#define CONCLAVE_TESTS_HISTORY_TRANSACTION_CHECKER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace conclave::history {

// Judges what the clients of transactions observe, while they run. Call its methods in the order in
// which the events happen. Its rules:
//
//   (a) A consumer of committed records gets no record of an aborted or open transaction.
//   (b) The final read has all records of an acknowledged commit, each of them once.
//   (c) It has all records and the offset of any other transaction, or none of them.
//   (d) After an instance has been initialized, older instances commit nothing more.
//   (e) A stable read of an offset shows every commit that was acknowledged before it began.
//   (f) A job copies each input exactly once, unless the input was deleted before the job read it.
//   (g) When the cluster is at rest, no transaction is open. The caller checks this rule.
//   (h) The last stable offset that a leader reports never falls.
//   (i) Replicas at rest agree on their transactions. The caller checks this rule.
//
// Each transactional id has its own group, to which a transaction may commit its number as the
// offset. Not thread-safe.
class TransactionChecker {
 public:
  using Instance = size_t;
  using Number = int64_t;

  // Returns the first violation, or "".
  const std::string& violation() const { return violation_; }

  // Call this before an instance sends its first request.
  Instance NewInstance(const std::string& transactional_id);
  void Initialized(Instance instance);

  Number Begin(Instance instance);
  // Returns the value for a new record. With `may_be_replaced`, the final read may lack it.
  std::string NewRecord(Number transaction, bool may_be_replaced);
  void AddOffset(Number transaction) { At(transaction).has_offset = true; }
  // Call this before the producer asks for the commit.
  void BeginCommit(Number transaction);
  void Committed(Number transaction);
  // The producer was told that its commit has certainly failed.
  void NotCommitted(Number transaction);
  // A late request of the first protocol version may affect the transaction, so rules (a) to (e) do
  // not hold for it.
  void Excuse(Number transaction) { At(transaction).is_excused = true; }

  void Polled(const std::string& value);
  // Returns the lowest offset that a stable read may show if it begins now; -1 for no offset.
  int64_t LowestOffset(const std::string& transactional_id) const;
  void ReadOffset(int64_t lowest, int64_t offset);
  int64_t LowestStableOffset(int partition) { return stable_offsets_[partition]; }
  void ReadStableOffset(int partition, int64_t lowest, int64_t offset);

  // Call this if the copying job has skipped a record that was deleted.
  void DeletedBeforeCopy(const std::string& value) { deleted_before_copy_.insert(value); }
  // Takes all committed records, the offset of each transactional id, and the copy of the records.
  void CheckFinal(const std::vector<std::string>& values,
                  const std::map<std::string, int64_t>& offsets,
                  const std::vector<std::string>& copies);
  static bool MayBeReplaced(const std::string& value) { return value.ends_with('?'); }

 private:
  struct InstanceState {
    std::string transactional_id;
    // The instances that were initialized before this one began.
    std::vector<Instance> older = {};
    bool is_initialized = false;
    bool is_fenced = false;
  };
  struct Transaction {
    Instance instance = 0;
    int records = 0;
    std::set<std::string> lasting_values = {};
    bool has_offset = false;
    // Why it cannot have committed; null if it can.
    const char* impossible = "(a): its producer has not asked for a commit";
    // True if a client has seen that it has committed.
    bool is_committed = false;
    bool is_excused = false;
  };

  Transaction& At(Number number) { return transactions_.at(static_cast<size_t>(number)); }
  void Seen(Number number);
  void Violate(const std::string& what);

  std::vector<InstanceState> instances_;
  std::vector<Transaction> transactions_;
  std::map<std::string, int64_t> acknowledged_offsets_;
  std::map<int, int64_t> stable_offsets_;
  std::set<std::string> deleted_before_copy_;
  std::string violation_;
};

}  // namespace conclave::history

#endif  // CONCLAVE_TESTS_HISTORY_TRANSACTION_CHECKER_H_
