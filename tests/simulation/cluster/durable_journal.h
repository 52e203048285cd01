#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_JOURNAL_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_JOURNAL_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/journal/journal_format.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::cluster_sim {

// Finds out which records the journal on a broker's disk would have after a power loss. Reads only
// what is new since the last call.
class DurableJournal {
 public:
  // `disk` must outlive this object. `directory` is the one of the journal.
  DurableJournal(SimFileSystem& disk, std::string directory)
      : disk_(disk), directory_(std::move(directory)) {}

  // Returns the end of a log whose segments have all records below `synced` durably.
  Offset EndOf(const PartitionId& log, Offset synced);

 private:
  struct OpenFile {
    uint64_t first_sequence = 0;
    uint64_t last_sequence = 0;
    uint64_t position = journal::kJournalBlockBytes;
  };
  struct Range {
    Offset begin;
    Offset end;
  };

  void Update();
  void ReadOn(const std::string& path, OpenFile& file);
  void Add(const v1::JournalGroup& group);
  // Forgets the groups from `first` to `last`.
  void Forget(uint64_t first, uint64_t last);
  std::optional<journal::StoredJournalGroup> ReadGroup(const std::string& path,
                                                       uint64_t position) const;

  SimFileSystem& disk_;
  const std::string directory_;
  journal::JournalKey key_ = 0;
  std::map<std::string, OpenFile> files_;
  // The records and the truncations of each log, by the sequence number of their group. Files are
  // not read in the order of these numbers.
  std::map<PartitionId, std::map<uint64_t, Range>> records_;
  std::map<PartitionId, std::map<uint64_t, Offset>> truncations_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_DURABLE_JOURNAL_H_
