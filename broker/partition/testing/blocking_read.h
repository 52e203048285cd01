#ifndef CONCLAVE_BROKER_PARTITION_TESTING_BLOCKING_READ_H_
#define CONCLAVE_BROKER_PARTITION_TESTING_BLOCKING_READ_H_

#include <cstddef>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "common/base/error/status_macros.h"

namespace conclave::broker {

// Reads from the files of a replica on the calling thread. The replica learns of damage that this
// finds.
inline absl::StatusOr<log::LogRead> ReadNow(const Replica& replica, Offset from, size_t max_bytes,
                                            Offset limit) {
  ASSIGN_OR_RETURN(log::LogReader reader, replica.reader().BeginRead(from, max_bytes, limit));
  auto read = reader.Read(max_bytes);
  replica.FinishRead(reader, read.status());
  return read;
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_TESTING_BLOCKING_READ_H_
