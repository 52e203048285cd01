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
  // Adds the records of a partition below `end`. `why` is the error for Commit().
  void Add(const TopicPartition& partition, Offset end, absl::Status why);
  // Reports a successful commit. It may cover the records, if the member has read them again.
  void Committed(const TopicPartition& partition, Offset offset);

  // Returns the error for a Commit(); OK if no records are uncommitted.
  absl::Status Report();
  // Returns the same, but the records do not count as reported.
  absl::Status Check() const {
    return partitions_.empty() ? absl::OkStatus() : partitions_.begin()->second.why;
  }
  // Forgets the records for which Report() has returned an error. Poll() calls this, so that a
  // retry of Commit() fails again, but the commit of later records does not.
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
