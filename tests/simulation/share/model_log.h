#ifndef CONCLAVE_TESTS_SIMULATION_SHARE_MODEL_LOG_H_
#define CONCLAVE_TESTS_SIMULATION_SHARE_MODEL_LOG_H_

#include <map>
#include <set>
#include <vector>

#include "broker/share/record_acquisition.h"
#include "broker/share/types.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::share {

// The offsets of a partition with random batches, markers, compaction and retention.
class ModelLog {
 public:
  explicit ModelLog(Random random) : random_(random) {}

  void Append();
  // Empties a random batch.
  void Compact();
  // Raises the start offset a little, perhaps into a batch.
  void DeleteOldest();

  // Returns a few batches. `from` must be within offsets().
  std::vector<LogBatch> Read(Offset from);
  OffsetRange offsets() const { return offsets_; }
  // Returns true if the offset has, or has had, a record for members.
  bool IsRecord(Offset offset) const { return all_records_.contains(offset); }
  // Returns the records for members that the log still has.
  std::vector<Offset> PresentRecords() const;

 private:
  Random random_;
  OffsetRange offsets_;
  // The key is the end offset of the batch.
  std::map<Offset, LogBatch> batches_;
  std::set<Offset> all_records_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_TESTS_SIMULATION_SHARE_MODEL_LOG_H_
