#ifndef CONCLAVE_CLIENT_SHARE_JOB_H_
#define CONCLAVE_CLIENT_SHARE_JOB_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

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

// The state of a lock, which a job's handler and its ShareConsumer share.
struct LockState {
  std::atomic<bool> is_lost = false;
  // True if Job::IsLockLost() has returned true.
  std::atomic<bool> is_loss_reported = false;
};

// One delivery of a record to a member of a share group.
struct Job {
  JobId id = {};
  TopicPartition partition = {};
  v1::Record record = {};
  // How many times the record has been delivered, starting at 1. A count can repeat after a crash
  // of a worker or a change of the leader.
  int32_t delivery_count = 0;
  // The broker that has locked the record.
  BrokerId leader = kNoBroker;
  // True if a worker has crashed while it held this record. No other job runs at the same time.
  bool runs_alone = false;
  std::shared_ptr<LockState> lock = nullptr;

  // Returns true if the leader has refused to renew the lock, or has not renewed it in time.
  // Another worker may then run the job, so a long job should stop. Once this has returned true,
  // the job is delivered again, whatever its handler returns. Thread-safe.
  bool IsLockLost() const {
    if (lock == nullptr) return false;
    if (lock->is_lost) lock->is_loss_reported = true;
    return lock->is_loss_reported;
  }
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
  // Like Release(), for an unexpected error, which the job's dead letter gets. A worker that fails
  // many jobs in a row slows down.
  static JobOutcome Fail(std::string error) {
    return {v1::ACKNOWLEDGE_TYPE_RELEASE, std::nullopt,
            error.empty() ? "failed" : std::move(error)};
  }
  // The job can never succeed, so it becomes a dead letter at once, with the text `error`.
  static JobOutcome Reject(std::string error = "") {
    return {v1::ACKNOWLEDGE_TYPE_REJECT, std::nullopt, std::move(error)};
  }
  // The application has not tried the job, so the delivery does not count toward the delivery
  // limit.
  // The partition then sends no jobs that must run alone for the time `pause`.
  static JobOutcome Return(std::optional<Duration> pause = std::nullopt) {
    return {v1::ACKNOWLEDGE_TYPE_RETURN, pause};
  }

  v1::AcknowledgeType type() const { return type_; }
  std::optional<Duration> delay() const { return delay_; }
  const std::string& error() const { return error_; }

 private:
  JobOutcome(v1::AcknowledgeType type, std::optional<Duration> delay, std::string error = "")
      : type_(type), delay_(delay), error_(std::move(error)) {}

  v1::AcknowledgeType type_;
  std::optional<Duration> delay_;
  std::string error_;
};

// Receives the result of an acknowledgement. OK means that it is durable. After an error the record
// may be delivered again; INVALID_RECORD_STATE means that the member had lost the lock.
using AcknowledgementDone = absl::AnyInvocable<void(absl::Status)>;

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_JOB_H_
