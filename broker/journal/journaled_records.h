#ifndef CONCLAVE_BROKER_JOURNAL_JOURNALED_RECORDS_H_
#define CONCLAVE_BROKER_JOURNAL_JOURNALED_RECORDS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal_format.h"
#include "common/fs/file_system.h"
#include "common/metadata/partition.h"
#include "common/types/ids.h"

namespace conclave {

// The records that the journal of an earlier process contains. A log must append those that its
// segments do not have. Read only: several threads may use it.
class JournaledRecords {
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
  static absl::StatusOr<JournaledRecords> Read(FileSystem& fs, const std::string& directory);

  // Returns nullptr if the journal has no records of this log.
  const Log* Find(const PartitionId& log) const {
    const auto found = logs_.find(log);
    return found == logs_.end() ? nullptr : &found->second;
  }

  // Not empty if groups may be lost, and it is unknown which logs they concern: the journal or one
  // of its files is missing, too short or unreadable, or several groups in a row are damaged.
  // Describes that to an operator. A damaged last group is not detected, because a power loss
  // during its write has the same effect.
  const std::string& damage() const { return damage_; }

 private:
  using Groups = std::map<uint64_t, v1::JournalGroup>;

  // Keeps the first description.
  void SetDamage(const std::string& what) {
    if (damage_.empty()) damage_ = what;
  }
  void ApplyAll(Groups& groups, const std::string& directory);
  void Apply(v1::JournalGroup& group);
  void Truncate(const v1::JournalOffset& truncation);

  std::map<PartitionId, Log> logs_;
  std::string damage_;
};

}  // namespace conclave

#endif  // CONCLAVE_BROKER_JOURNAL_JOURNALED_RECORDS_H_
