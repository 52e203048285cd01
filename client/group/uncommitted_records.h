#ifndef CONCLAVE_CLIENT_GROUP_UNCOMMITTED_RECORDS_H_
#define CONCLAVE_CLIENT_GROUP_UNCOMMITTED_RECORDS_H_

#include <map>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/ids.h"

namespace conclave::client {

// Remembers records that Poll() has returned, but that the member could not commit before it gave
// up their partition. Commit() must not report success for them. Not thread-safe.
class UncommittedRecords {
 public:
  // Notes that the partition's records below offset `end` could not be committed. `why` is the
  // error for Commit().
  void Add(const TopicPartition& partition, Offset end, absl::Status why);
  // Reports a successful commit. The commit may include the remembered records, if the member has
  // regained the partition and read them again.
  void Committed(const TopicPartition& partition, Offset offset);

  // Returns the error for a Commit(); OK if no records are uncommitted.
  absl::Status Report();
  // Returns an error if any records could not be committed. Unlike Report(), it does not mark them
  // as reported.
  absl::Status Check() const {
    return partitions_.empty() ? absl::OkStatus() : partitions_.begin()->second.why;
  }
  // Forgets the records for which Report() has returned an error. Poll() calls this. A retry of
  // Commit() therefore fails until the next Poll(), and later commits can succeed.
  void ForgetReported();

 private:
  struct Records {
    Offset end;
    absl::Status why;
    bool is_reported = false;
  };

  std::map<TopicPartition, Records> partitions_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_UNCOMMITTED_RECORDS_H_
