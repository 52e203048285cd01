#ifndef CONCLAVE_BROKER_LOG_TESTING_KEYED_RECORDS_H_
#define CONCLAVE_BROKER_LOG_TESTING_KEYED_RECORDS_H_

#include <cstdint>
#include <string>

#include "broker/log/partition_log.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/buffer/buffer.h"

// Helpers for the tests of compaction. They write records as text: "a=1" has the key a and the
// value 1, "a" is a tombstone, and "=1" has no key. Spaces separate the records.
namespace conclave::log_testing {

// Returns a batch with offset 0. Uses the timestamp, the codec and the producer of `spec`.
Buffer KeyedBatch(const std::string& records, const BatchSpec& spec = {});

// Returns the records with their offsets, such as "0:a=1 2:b".
std::string RecordsOf(const Buffer& batch);
std::string RecordsOf(log::PartitionLog& log);

}  // namespace conclave::log_testing

#endif  // CONCLAVE_BROKER_LOG_TESTING_KEYED_RECORDS_H_
