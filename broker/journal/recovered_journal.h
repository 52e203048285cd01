#ifndef CONCLAVE_BROKER_JOURNAL_RECOVERED_JOURNAL_H_
#define CONCLAVE_BROKER_JOURNAL_RECOVERED_JOURNAL_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal_format.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::journal {

// The records that the journal of an earlier process contains. A log must append those that its
// segments do not have. Read only: several threads may use it.
class RecoveredJournal {
 public:
  struct Log {
    // Each element contains consecutive batches. The log may already have some of them. Between two
    // elements there can be a gap: the segments had these records durably, or a part of the journal
    // is damaged.
    std::vector<std::string> batches;
    // The offset after the last record that was durable. It is greater than the end of `batches`
    // only if a part of the journal is damaged. The segments may nevertheless have these records.
    Offset end;
  };

  // Reads the files in `directory`. The result is empty if there are none.
  static absl::StatusOr<RecoveredJournal> Read(FileSystem& fs, const std::string& directory);

  // Returns nullptr if the journal has no records of this log.
  const Log* Find(const PartitionId& log) const {
    const auto found = logs_.find(log);
    return found == logs_.end() ? nullptr : &found->second;
  }

  // Returns a message for operators if the journal is so damaged that any log may have lost
  // records; otherwise an empty string. This is the case if the journal or one of its files is
  // missing, too short or unreadable, or if several consecutive writes (JournalGroup) are damaged.
  // Damage of the last write is not detected, because it looks like a write that a power loss has
  // interrupted.
  const std::string& damage() const { return damage_; }

 private:
  using Groups = std::map<uint64_t, v1::JournalGroup>;

  // Sets damage(), unless it is set already.
  void SetDamage(const std::string& what) {
    if (damage_.empty()) damage_ = what;
  }
  void ApplyAll(Groups& groups, const std::string& directory);
  void Apply(v1::JournalGroup& group);
  void Truncate(const v1::JournalOffset& truncation);

  std::map<PartitionId, Log> logs_;
  std::string damage_;
};

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_RECOVERED_JOURNAL_H_
