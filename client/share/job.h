#ifndef CONCLAVE_CLIENT_SHARE_JOB_H_
#define CONCLAVE_CLIENT_SHARE_JOB_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/records.pb.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::client {

// Identifies a job within its ShareConsumer.
using JobId = StrongInt<struct JobIdTag, int64_t>;

// One delivery of a record to a member of a share group.
struct Job {
  JobId id = {};
  TopicPartition partition = {};
  v1::Record record = {};
  // How many times the record has been delivered, starting at 1. A count can repeat after a change
  // of the leader.
  int32_t delivery_count = 0;
  // The broker that has locked the record.
  BrokerId leader = kNoBroker;
};

// Returns a text such as "offset 7 of orders-3".
inline std::string ToString(const Job& job) {
  return "offset " + std::to_string(job.record.offset()) + " of " + ToString(job.partition);
}

// The decision of the application about a job.
class JobOutcome {
 public:
  // The job is done.
  static JobOutcome Accept() { return {v1::ACKNOWLEDGE_TYPE_ACCEPT, std::nullopt}; }
  // The job has failed, and is delivered again up to the group's delivery limit. `delay` replaces
  // the group's retry delay.
  static JobOutcome Release(std::optional<Duration> delay = std::nullopt) {
    return {v1::ACKNOWLEDGE_TYPE_RELEASE, delay};
  }
  // The job can never succeed, so it becomes a dead letter at once.
  static JobOutcome Reject() { return {v1::ACKNOWLEDGE_TYPE_REJECT, std::nullopt}; }
  // The application has not tried the job, so the delivery does not count toward the delivery
  // limit.
  static JobOutcome Return() { return {v1::ACKNOWLEDGE_TYPE_RETURN, std::nullopt}; }

  v1::AcknowledgeType type() const { return type_; }
  std::optional<Duration> delay() const { return delay_; }

 private:
  JobOutcome(v1::AcknowledgeType type, std::optional<Duration> delay)
      : type_(type), delay_(delay) {}

  v1::AcknowledgeType type_;
  std::optional<Duration> delay_;
};

// Receives the result of an acknowledgement. OK means that it is durable. After an error the record
// may be delivered again; INVALID_RECORD_STATE means that the member had lost the lock.
using AcknowledgementDone = absl::AnyInvocable<void(absl::Status)>;

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_JOB_H_
