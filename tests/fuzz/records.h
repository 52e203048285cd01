#ifndef CONCLAVE_TESTS_FUZZ_RECORDS_H_
#define CONCLAVE_TESTS_FUZZ_RECORDS_H_

#include <vector>

#include "broker/log/partition_log.h"
#include "common/data/record/batch_check.h"
#include "tests/fuzz/mutator.h"

namespace conclave::fuzz {

inline constexpr WallTime kNow = WallTime::FromUnixMillis(1'700'000'000'000);
inline constexpr char kLogDirectory[] = "/data/name-0";

// Returns consecutive batches from offset 0. They have all codecs, several leader epochs, an
// idempotent producer, and a committed, an aborted and an open transaction.
const std::vector<ProducedBatch>& SampleBatches();

// Returns the options for a log with small segments and many index entries.
log::PartitionLog::OpenOptions SmallLogOptions();

// Ends the process unless each batch that the log returns is the sample for its offset.
void CheckHasOnlySamples(const log::PartitionLog& log);

// Reads, searches, changes and closes the log, as a broker does. Returns the first error.
absl::Status UseLog(Mutator& mutator, log::PartitionLog& log);

}  // namespace conclave::fuzz

#endif  // CONCLAVE_TESTS_FUZZ_RECORDS_H_
