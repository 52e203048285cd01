#ifndef CONCLAVE_CLIENT_SHARE_SESSION_LEDGER_H_
#define CONCLAVE_CLIENT_SHARE_SESSION_LEDGER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "client/share/job.h"

namespace conclave::client {

// The state of a member at one leader: its partitions, locks, acknowledgements and credit. It
// outlasts broken streams, and has no I/O. Not thread-safe.
//
// Each job gets its own ShareAcknowledgements, so that one lost lock does not fail the
// acknowledgements of other jobs.
class SessionLedger {
 public:
  using PartitionKey = std::pair<TopicId, PartitionIndex>;
  // Maps each partition to the name of its topic.
  using Partitions = std::map<PartitionKey, std::string>;

  // The new jobs, acknowledgement results and errors from all leaders. Each SessionLedger appends
  // to these lists, and the ShareConsumer empties them.
  struct Output {
    std::vector<Job> jobs;
    std::vector<std::pair<AcknowledgementDone, absl::Status>> results;
    std::vector<std::pair<TopicPartition, absl::Status>> partition_errors;
    int64_t last_job_id = 0;
    // See v1::ShareSessionResponse.discards_records.
    bool discards_records = false;
  };

  // `output` must outlive the ledger.
  SessionLedger(BrokerId leader, Output& output) : leader_(leader), output_(output) {}

  // Sets the partitions to read from this leader.
  void SetPartitions(const Partitions& partitions);
  bool Reads(const PartitionKey& partition) const { return partitions_.contains(partition); }
  // Passes the locks in other partitions to the ledgers of their new leaders. A lock is lost if
  // `find` returns nullptr.
  void MoveLocks(const std::function<SessionLedger*(const PartitionKey&)>& find);
  bool Holds(JobId id) const { return locks_.contains(id); }
  // Queues the acknowledgement of a job. Call it once for each job, and only while Holds(id) is
  // true.
  void Acknowledge(JobId id, JobOutcome outcome, MonotonicTime deadline, AcknowledgementDone done);

  // Announces that the member will run a held job alone. The job may start when `done` gets OK.
  void AnnounceAlone(JobId id, MonotonicTime deadline, AcknowledgementDone done);

  // Returns the next request for the leader, if one is needed. `credit` is the number of records
  // that the leader should be allowed to send; nullopt stops its deliveries.
  std::optional<v1::ShareSessionRequest> TakeRequest(std::optional<int32_t> credit,
                                                     MonotonicTime now);
  void Apply(v1::ShareSessionResponse response, MonotonicTime now);
  // Call this when the stream has ended. The next request then lists the locked records, and
  // repeats the unanswered acknowledgements.
  void StreamEnded();
  // Renews locks, and fails overdue acknowledgements. Call it often while needs_ticks() is true.
  void Tick(MonotonicTime now);

  bool needs_ticks() const { return !locks_.empty() || !add_at_.empty(); }
  bool is_unused() const { return partitions_.empty() && locks_.empty(); }
  // Returns true if the member expects neither records nor acknowledgement results from the leader.
  bool IsQuiet() const;

  // Returns the result for a job whose lock does not exist any more.
  static absl::Status LockLost();

 private:
  using RecordKey = std::pair<PartitionKey, int64_t>;
  struct Lock {
    RecordKey record;
    int32_t delivery_count = 0;
    MonotonicTime renew_at;
    MonotonicTime expires_at;
    int64_t timestamp_ms = 0;
    // See Job::IsLockLost().
    std::shared_ptr<LockState> state = std::make_shared<LockState>();
    // This field and the following fields describe the acknowledgement, if the application has made
    // one. `done` without `outcome` belongs to AnnounceAlone().
    std::optional<JobOutcome> outcome = {};
    AcknowledgementDone done = {};
    MonotonicTime deadline = {};
    bool is_sent = false;
    // True if the leader may have executed the acknowledgement on an earlier stream.
    bool is_repeated = false;
  };

  void AddPartitions(v1::ShareSessionRequest& request, MonotonicTime now);
  void AddAcknowledgement(JobId id, v1::ShareSessionRequest& request);
  void ApplyDelivery(v1::ShareDelivery& delivery, MonotonicTime now);
  void ApplyResult(const v1::ShareAcknowledgementResult& result, MonotonicTime now);
  void AddJob(const PartitionKey& partition, v1::Record record, const v1::AcquiredRecords& range,
              MonotonicTime now);
  void ApplyRenewal(Lock& lock, const absl::Status& result, MonotonicTime now);
  std::vector<JobId> HeldIn(const PartitionKey& partition) const;
  bool IsCurrent(JobId id) const;
  // Forgets a lock. An acknowledgement that is under way still waits for its result.
  void Lose(JobId id);
  void Complete(JobId id, absl::Status status);

  const BrokerId leader_;
  Output& output_;
  Partitions partitions_;
  // The partitions that must still be added to the share session, and the time at which to add
  // each.
  std::map<PartitionKey, MonotonicTime> add_at_;
  std::set<PartitionKey> removed_;
  std::map<JobId, Lock> locks_;
  // The latest delivery of each record, unless its lock is lost.
  std::map<RecordKey, JobId> current_;
  // The jobs whose acknowledgement or renewal belongs into the next message.
  std::set<JobId> unsent_;
  Duration renewal_interval_ = Duration::Seconds(1);
  bool has_locks_to_move_ = false;
  int32_t credit_ = 0;
  bool is_ending_credit_ = false;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_SESSION_LEDGER_H_
