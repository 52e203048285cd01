#ifndef CONCLAVE_CLIENT_CONSUMER_UNREADABLE_RECORDS_H_
#define CONCLAVE_CLIENT_CONSUMER_UNREADABLE_RECORDS_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/ids.h"

namespace conclave::client {

// Describes records that are in the log but that no consumer can read, because their batch is
// malformed. The checksum is valid, so the batch was produced that way, and all replicas have the
// same bytes. Brokers refuse such batches; releases before that check may have stored some.
struct UnreadableRecords {
  TopicPartition partition;
  // The offsets [from, to). To skip the records, seek to `to`.
  Offset from;
  Offset to;

  int64_t count() const { return to - from; }
};

// Returns an error with the code and the message of `why`. It carries `records` for code that calls
// UnreadableRecordsOf().
absl::Status UnreadableError(const UnreadableRecords& records, const absl::Status& why);

// Returns what UnreadableError() put into the status; nullopt for every other status.
std::optional<UnreadableRecords> UnreadableRecordsOf(const absl::Status& status);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_UNREADABLE_RECORDS_H_
