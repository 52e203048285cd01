#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_PARTITION_MODEL_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_PARTITION_MODEL_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/types/time.h"
#include "tests/simulation/operator/topic_rules.h"

namespace conclave::operator_sim {

// A record that a producer has sent.
struct SentRecord {
  // The numbers are unique in a simulation, and rise with the time.
  int64_t number = 0;
  std::string key = {};
  bool is_tombstone = false;
  // True if its producer never commits the transaction.
  bool is_aborted = false;
  MonotonicTime sent_at = {};
};

// The records that a consumer with read_committed has read in a partition, from its start to its
// end.
struct PartitionContents {
  // The number of the record at each offset.
  std::map<int64_t, int64_t> numbers = {};
  int64_t last_stable_offset = 0;
  int64_t high_watermark = 0;
};

// Says which records of one partition must exist, and which ones a group must get. A record must
// exist from its acknowledgement until a rule of docs/semantics.md, section 9, lets it go.
class PartitionModel {
 public:
  // The greatest size of a record in a log, including its batch and the marker of its transaction.
  static constexpr int64_t kMaxRecordBytes = 400;

  // Ignores a record that it knows already.
  void Sent(const SentRecord& record) { records_.try_emplace(record.number, Entry{record}); }
  void Acknowledged(int64_t number, int64_t offset) { records_.at(number).offset = offset; }

  // Allows what retention and compaction can delete until `now`.
  void Apply(const TopicRules& rules, MonotonicTime now);
  void AllowDeletionBelow(int64_t offset);
  // Allows the loss of the present records below `offset`, until a consumer has seen them again.
  // Unlike after a deletion, new records may get their offsets.
  void AllowLoss(int64_t offset = INT64_MAX);
  // Allows the loss of all records if some may have been acknowledged without a sync.
  void PowerWasLost();
  // Allows a group to skip the present records below `offset`.
  void AllowSkip(const std::string& group, int64_t offset);

  // Returns the first contradiction, or "". All records of `contents` must exist from now on.
  std::string Compare(const PartitionContents& contents, bool may_have_duplicates);
  // Returns the numbers of the records that a group must get.
  std::vector<int64_t> OwedTo(const std::string& group) const;

 private:
  struct Entry {
    SentRecord sent;
    // The offset is known after an acknowledgement, or after a consumer has seen the record.
    std::optional<int64_t> offset = {};
    bool may_be_deleted = false;
    bool may_be_lost = false;
    bool was_ever_at_risk = false;
    std::set<std::string> may_be_skipped_by = {};
  };

  std::string FindMissing(const PartitionContents& contents) const;

  std::map<int64_t, Entry> records_;
  bool has_unsynced_records_ = false;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_PARTITION_MODEL_H_
