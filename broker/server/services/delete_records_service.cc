#include "broker/server/services/delete_records_service.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/server/services/partition_lookup.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic_name.h"
#include "common/network/rpc/admin_methods.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {
namespace {

constexpr int32_t kDefaultDeleteTimeoutMs = 30'000;
constexpr int32_t kLongestTimeoutMs = 5 * 60 * 1000;
constexpr int64_t kHighWatermark = -1;
constexpr int kMaxMarkerWaits = 8;
constexpr Backoff kMarkerBackoff(Duration::Milliseconds(5), Duration::Seconds(1));

absl::Status CheckTopic(const MetadataImage& image, const Replica& replica) {
  const std::string& name = replica.topic();
  if (IsInternalTopicName(name)) {
    return MakeError(v1::INVALID_TOPIC, "topic \"", name,
                     "\" is an internal topic; the brokers delete its old records "
                     "themselves. Nothing was deleted");
  }
  RETURN_IF_ERROR(replica.metadata().CheckNotLinked());
  const Topic* topic = image.FindTopicIncludingDeleted(replica.id().topic);
  const auto policy = topic->configs.find("cleanup.policy");
  if (policy != topic->configs.end() && policy->second == "compact") {
    return MakeError(
        v1::POLICY_VIOLATION, "topic \"", name,
        "\" is compacted (cleanup.policy=compact), so its records cannot be deleted by "
        "offset. To delete a key, send a record with that key and no value. To delete "
        "by offset, set cleanup.policy=compact,delete together with retention.ms=-1, so that "
        "retention does not delete old keys");
  }
  return absl::OkStatus();
}

// Returns the offset below which the records are deleted. `asked` is that offset, or -1 for the
// last stable offset. The records of an open transaction must stay, because it may still commit.
absl::StatusOr<Offset> TargetOf(const Replica& replica, int64_t asked) {
  const Offset high_watermark = replica.high_watermark();
  const Offset stable = replica.last_stable_offset();
  if (asked == kHighWatermark) {
    if (replica.leader()->IsHighWatermarkCurrent()) return stable;
    return MakeError(v1::OFFSET_NOT_AVAILABLE, replica.name(),
                     ": the leader has just been elected and does not know the high "
                     "watermark yet; try again");
  }
  if (asked >= 0 && Offset(asked) <= stable) return Offset(asked);
  if (asked >= 0 && Offset(asked) <= high_watermark) {
    return MakeError(v1::OFFSET_OUT_OF_RANGE, replica.name(), ": records before offset ", asked,
                     " cannot be deleted, because a transaction is open at offset ", stable.value(),
                     ". Wait for its end; 'conclave transaction list' shows it");
  }
  return MakeError(v1::OFFSET_OUT_OF_RANGE, replica.name(), ": records before offset ", asked,
                   " cannot be deleted. The log start offset is ", replica.reader().start().value(),
                   " and the high watermark is ", high_watermark.value(),
                   ". Use an offset up to the high watermark, or delete all records "
                   "with '--before latest' (-1 in a request)");
}

bool ReachesIntoTransaction(const ReplicaManager& replicas,
                            const v1::DeleteRecordsPartition& asked) {
  const auto id =
      ResolvePartition(replicas.image(), {asked.topic(), asked.topic_id(), asked.partition()});
  const Replica* replica = id.ok() ? replicas.Find(*id) : nullptr;
  if (replica == nullptr || replica->leader() == nullptr) return false;
  const Offset end = replica->high_watermark();
  const Offset before =
      asked.before_offset() == kHighWatermark ? end : Offset(asked.before_offset());
  return replica->last_stable_offset() < std::min(before, end);
}

}  // namespace

// One request. It exists until the response was sent.
class DeleteRecordsService::Request : public std::enable_shared_from_this<Request> {
 public:
  Request(DeleteRecordsService& service, v1::DeleteRecordsRequest request,
          Responder<v1::DeleteRecordsResponse> respond)
      : service_(service), request_(std::move(request)), respond_(std::move(respond)) {}

  // A commit returns before its markers are written, so a request that follows it may still find
  // the transaction open. It waits for about a second.
  void Start(const RequestContext& caller, int attempt = 1) {
    Executor& executor = service_.executor_;
    const Duration pause = kMarkerBackoff.After(attempt);
    if (attempt > kMaxMarkerWaits ||
        executor.clock().Now() + pause * 2 > caller.deadline - kDeadlineMargin ||
        std::ranges::none_of(request_.partitions(), [this](const auto& asked) {
          return ReachesIntoTransaction(service_.replicas_, asked);
        })) {
      return Run(caller.deadline, *caller.guard);
    }
    executor.PostAfter(
        pause, [self = shared_from_this(), caller, attempt] { self->Start(caller, attempt + 1); });
  }

 private:
  struct Wait {
    PartitionId id;
    Offset before;
    std::optional<RemovalId> removal;
  };

  void Run(MonotonicTime deadline, Permissions& permissions) {
    waits_.resize(static_cast<size_t>(request_.partitions_size()));
    for (int i = 0; i < request_.partitions_size(); ++i) {
      const v1::DeleteRecordsPartition& asked = request_.partitions(i);
      v1::DeleteRecordsResult& result = *response_.add_partitions();
      result.set_topic(asked.topic());
      result.set_topic_id(asked.topic_id());
      result.set_partition(asked.partition());
      result.set_log_start_offset(-1);
      if (absl::Status begun = Begin(asked, i, permissions); !begun.ok()) {
        *result.mutable_error() = ErrorFromStatus(begun);
      }
    }
    if (waiting_ == 0) return Finish();
    const int32_t asked = request_.timeout_ms();
    const int32_t timeout_ms =
        asked <= 0 ? kDefaultDeleteTimeoutMs : std::min(asked, kLongestTimeoutMs);
    const MonotonicTime now = service_.executor_.clock().Now();
    const MonotonicTime end = std::min(now + Duration::Milliseconds(timeout_ms),
                                       std::max(now, deadline - kDeadlineMargin));
    timeout_ = end - now;
    timer_ = service_.executor_.PostAt(end, [self = shared_from_this()] { self->TimeOut(); });
  }

  absl::Status Begin(const v1::DeleteRecordsPartition& asked, int index, Permissions& permissions) {
    ASSIGN_OR_RETURN(
        const auto leader,
        FindLeaderForUpdate(service_.replicas_,
                            {asked.topic(), asked.topic_id(), asked.partition()}, permissions));
    Replica& replica = *leader;
    absl::Status good = CheckEpoch(
        replica, asked.has_leader_epoch() ? std::optional(asked.leader_epoch()) : std::nullopt);
    if (good.ok()) good = CheckTopic(service_.replicas_.image(), replica);
    if (!good.ok()) return good;
    if (service_.may_gain_records_(replica.id())) {
      return MakeError(
          v1::NOT_READY, replica.name(),
          ": an upload to the bucket has not ended yet. Nothing was deleted; try again");
    }
    ASSIGN_OR_RETURN(const auto before, TargetOf(replica, asked.before_offset()));
    ++waiting_;
    Wait& wait = waits_[static_cast<size_t>(index)];
    wait.id = replica.id();
    wait.before = before;
    wait.removal = replica.requests().RemoveRecords(
        before, [self = shared_from_this(), index](const absl::Status& status) {
          self->Removed(index, status);
        });
    return absl::OkStatus();
  }

  void Removed(int index, const absl::Status& status) {
    Wait& wait = waits_[static_cast<size_t>(index)];
    // The request timed out after the records had been deleted, but before this callback ran.
    if (!wait.removal) return;
    wait.removal.reset();
    v1::DeleteRecordsResult& result = *response_.mutable_partitions(index);
    const Replica* replica = service_.replicas_.Find(wait.id);
    if (replica != nullptr) result.set_log_start_offset(replica->reader().start().value());
    if (!status.ok()) *result.mutable_error() = ErrorFromStatus(status);
    if (--waiting_ == 0) Finish();
  }

  void TimeOut() {
    timer_.reset();
    for (size_t i = 0; i < waits_.size(); ++i) {
      Wait& wait = waits_[i];
      if (!wait.removal) continue;
      const ReplicaHandle replica = service_.replicas_.FindForUpdate(wait.id);
      if (replica) replica->requests().Cancel(*wait.removal);
      wait.removal.reset();
      v1::DeleteRecordsResult& result = *response_.mutable_partitions(static_cast<int>(i));
      if (replica) result.set_log_start_offset(replica->reader().start().value());
      *result.mutable_error() =
          ErrorFromStatus(TimedOut(service_.replicas_.Find(wait.id), wait.before));
    }
    waiting_ = 0;
    Finish();
  }

  // Returns an error that explains why the records may still exist on some replicas.
  absl::Status TimedOut(const Replica* replica, Offset before) const {
    return MakeError(v1::REQUEST_TIMED_OUT, "after ", timeout_.milliseconds(),
                     " ms, records before offset ", before.value(),
                     " may still exist on some replicas: ", ReasonForDelay(replica, before),
                     ". Send the request again to continue waiting");
  }

  static std::string ReasonForDelay(const Replica* replica, Offset before) {
    if (replica == nullptr || replica->leader() == nullptr) {
      return "this broker is not the leader of the partition any more";
    }
    if (replica->metadata().tier.LimitsDeletion() && replica->metadata().tier.start() < before) {
      return "the leader has not stored the deletion in the bucket yet; see 'conclave bucket "
             "status'";
    }
    if (replica->reader().start() < before) {
      return "the leader itself has not synced all of these records yet, and cannot delete them "
             "before that";
    }
    if (!replica->leader()->CheckAppendToAll().ok()) {
      return "there are fewer in-sync replicas than min.insync.replicas, so another replica, which "
             "still has the records, could become the leader";
    }
    std::string why = "these in-sync replicas have not confirmed the deletion:";
    for (const BrokerId broker : replica->leader()->BehindLogStart(before)) {
      absl::StrAppend(&why, " broker ", broker.value());
    }
    return why;
  }

  void Finish() {
    if (timer_) service_.executor_.Cancel(*timer_);
    timer_.reset();
    respond_(std::move(response_));
  }

  DeleteRecordsService& service_;
  const v1::DeleteRecordsRequest request_;
  Responder<v1::DeleteRecordsResponse> respond_;
  v1::DeleteRecordsResponse response_;
  std::vector<Wait> waits_;
  int waiting_ = 0;
  Duration timeout_;
  std::optional<TimerId> timer_;
};

void DeleteRecordsService::AddMethods(MethodTable& table) {
  table.Unary(
      admin_methods::kDeleteRecords, executor_,
      [this](v1::DeleteRecordsRequest request, RequestContext context,
             Responder<v1::DeleteRecordsResponse> respond) {
        if (request.partitions_size() == 0 ||
            request.partitions_size() > kMostPartitionsPerRequest) {
          return respond(MakeError(v1::INVALID_REQUEST, "the request must name 1 to ",
                                   kMostPartitionsPerRequest, " partitions"));
        }
        std::make_shared<Request>(*this, std::move(request), std::move(respond))->Start(context);
      });
}

}  // namespace conclave::broker
