#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_LOGS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_LOGS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "common/base/fs/sim_file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "tests/simulation/cluster/durable_journal.h"

namespace conclave::cluster_sim {

// Finds out how much of the logs on a broker's disk would survive a power loss. Reads the bytes of
// the files and the simulated disk's record of syncs, independently of the tested code.
class DurableLogs {
 public:
  // `disk` must outlive this object. `path` is its data directory.
  DurableLogs(SimFileSystem& disk, const std::string& path)
      : disk_(disk), path_(path), journal_(disk, JoinPath(path, "journal")) {}

  // Returns true if the record at `offset` of a log is synced, in its segments or in the journal.
  bool Holds(const PartitionId& log, const std::string& name, Offset offset);
  // Call this if the log was truncated or its process has ended.
  void Forget(const std::string& directory) { found_.erase(directory); }

 private:
  struct Found {
    // The segment that was read last, and the position up to which it was read.
    Offset base;
    uint64_t position = 0;
    // All records of the log below this offset are durable.
    Offset end;
  };

  // Returns the end of the records that are synced in segments. May stop reading after `offset`.
  // Returns nullopt if there are no segments.
  std::optional<Offset> SyncedEnd(const std::string& directory, Offset offset);
  // Reads further. Returns false if the segment was deleted.
  bool ReadOn(const std::string& directory, Found& found);
  // Finds the first segment. Returns false if there is none.
  bool FindStart(const std::string& directory, Found& found);

  SimFileSystem& disk_;
  const std::string path_;
  DurableJournal journal_;
  std::map<std::string, Found> found_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_LOGS_H_
