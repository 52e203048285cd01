#include "broker/server/services/produce_service.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/server/services/partition_lookup.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/metadata/topic_name.h"
#include "common/record/batch_check.h"
#include "common/record/record_conversion.h"
#include "common/record/refused_records.h"

namespace conclave::broker {

using produce_methods::ProduceRequest;

namespace {

constexpr int32_t kDefaultProduceTimeoutMs = 30000;
// The broker stops reading requests from a stream while this many of them have no response yet.
constexpr int kMaxUnanswered = 256;
// Each time the broker has sent this many bytes, it checks whether the client reads its responses.
// A check after every response would cost one notification from gRPC each.
constexpr size_t kBytesBetweenChecks = size_t{256} << 10;

// Returns the error of the first partition that has one; NONE if all were successful.
v1::ErrorCode FirstError(const v1::ProduceResponse& response) {
  for (const v1::ProducePartitionResult& partition : response.partitions()) {
    if (partition.error().code() != v1::NONE) return partition.error().code();
  }
  return v1::NONE;
}

absl::Status UnknownProducer(const Replica& replica, const BatchHeader& header) {
  return MakeError(
      v1::UNKNOWN_PRODUCER_ID,
      absl::StrCat(replica.name(), " does not know producer ", header.producer_id.value(),
                   ", whose batch starts at sequence ", header.base_sequence,
                   " instead of 0. Send the earlier batches first, or begin a new epoch with "
                   "InitProducerId"));
}

}  // namespace

// One request. It exists until all its partitions have a result.
class ProduceService::Request : public std::enable_shared_from_this<Request> {
 public:
  Request(ProduceService& service, ProduceRequest request, Answer answer)
      : service_(service),
        request_(std::move(request.message)),
        batches_(std::move(request.payloads)),
        answer_(std::move(answer)) {
    response_.set_correlation_id(request_.correlation_id());
  }

  void Run() {
    waits_.resize(static_cast<size_t>(request_.partitions_size()));
    for (const v1::ProducePartition& partition : request_.partitions()) {
      v1::ProducePartitionResult* result = response_.add_partitions();
      result->set_topic(partition.topic());
      result->set_topic_id(partition.topic_id());
      result->set_partition(partition.partition());
      result->set_base_offset(-1);
      const int index = response_.partitions_size() - 1;
      if (absl::Status status = ProduceOne(partition, index); !status.ok()) {
        *response_.mutable_partitions(index)->mutable_error() = ErrorFromStatus(status);
      }
    }
    request_.mutable_partitions()->Clear();
    batches_.clear();
    if (waiting_ == 0) return Finish();
    const int32_t timeout =
        request_.timeout_ms() > 0 ? request_.timeout_ms() : kDefaultProduceTimeoutMs;
    timer_ = service_.executor_.PostAfter(
        Duration::Milliseconds(timeout),
        [self = shared_from_this(), timeout] { self->TimeOut(timeout); });
  }

 private:
  struct Wait {
    PartitionId id;
    std::optional<replication::AppendId> append;
    Offset base_offset;
  };

  // Appends the records of one partition. The caller writes a returned error into the result. With
  // acks=all, Committed() sets the base offset later.
  absl::Status ProduceOne(const v1::ProducePartition& partition, int index) {
    v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
    ASSIGN_OR_RETURN(
        const auto leader,
        FindLeaderForUpdate(service_.replicas_,
                            {partition.topic(), partition.topic_id(), partition.partition()}));
    Replica& replica = *leader;
    RETURN_IF_ERROR(CheckTopicAndAcks(replica));
    result.set_log_start_offset(replica.log().log_start().value());
    const WallTime now = service_.executor_.clock().WallNow();
    ASSIGN_OR_RETURN(const auto batch,
                     BatchOf(partition, std::move(batches_[static_cast<size_t>(index)]), now));
    const ProduceLimits limits = LimitsOf(replica, now);
    const auto checked = CheckProduced(batch, limits);
    if (checked.ok()) return Store(replica, *checked, index);
    AddRefusedRecords(batch, limits, checked.status(), result);
    if (request_.acks() != v1::ACKS_NONE) return checked.status();

    // This producer waits for no answer, so it cannot send the good records again.
    absl::Status status = checked.status();
    for (const Buffer& part : AcceptableBatches(batch, limits.max_batch_bytes, status, result)) {
      const auto good = CheckProduced(part, limits);
      status = good.ok() ? Store(replica, *good, index) : good.status();
      if (!status.ok()) break;
    }
    return status;
  }

  absl::Status Store(Replica& replica, const ProducedBatch& batch, int index) {
    v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
    const log::Classification known = replica.log().Classify(batch.header);
    if (!known.status.ok()) return known.status;
    if (known.kind == log::Classification::Kind::kUnknownProducer &&
        request_.strict_first_sequence()) {
      return UnknownProducer(replica, batch.header);
    }
    if (known.kind == log::Classification::Kind::kDuplicate) {
      result.set_duplicate(true);
      Appended(replica, index, known.duplicate_of, known.duplicate_last + 1);
      return absl::OkStatus();
    }
    if (request_.acks() == v1::ACKS_ALL) {
      RETURN_IF_ERROR(replica.leader()->CheckAppendToAll());
    }
    ASSIGN_OR_RETURN(const auto appended, replica.Append(batch.bytes, batch.header));
    if (batch.header.is_log_append_time()) {
      result.set_log_append_time_ms(batch.header.max_timestamp_ms);
    }
    Appended(replica, index, appended.base_offset, appended.next_offset);
    return absl::OkStatus();
  }

  absl::Status CheckTopicAndAcks(const Replica& replica) const {
    const std::string& topic = replica.identity().topic;
    if (IsInternalTopicName(topic)) {
      return MakeError(v1::INVALID_TOPIC, absl::StrCat("only the brokers write to topic \"", topic,
                                                       "\". Use another topic"));
    }
    if (!v1::Acks_IsValid(request_.acks())) {
      return MakeError(v1::INVALID_REQUIRED_ACKS,
                       absl::StrCat("the value ", static_cast<int>(request_.acks()),
                                    " for acks is unknown; use all, 1 (only the leader) or 0 (no "
                                    "response)"));
    }
    return absl::OkStatus();
  }

  static ProduceLimits LimitsOf(const Replica& replica, WallTime now) {
    const TopicConfig& config = replica.config();
    return {.max_batch_bytes = static_cast<size_t>(config.max_message_bytes),
            .now = now,
            .timestamp_after_max = config.timestamp_after_max,
            .timestamp_before_max = config.timestamp_before_max,
            .log_append_time = config.log_append_time,
            .requires_keys = config.compaction.has_value(),
            .topic = replica.identity().topic};
  }

  static absl::StatusOr<Buffer> BatchOf(const v1::ProducePartition& partition, Buffer batch,
                                        WallTime now) {
    if (!batch.empty() && partition.records_size() > 0) {
      return MakeError(v1::INVALID_REQUEST,
                       "the request has a batch and records for one partition; send only one of "
                       "them");
    }
    if (!batch.empty()) return batch;
    return BatchFromRecords(partition.records(), now);
  }

  // The batch is in the log. Sets the result, or waits until the batch is committed.
  void Appended(Replica& replica, int index, Offset base, Offset end) {
    if (request_.acks() == v1::ACKS_NONE) return;
    if (request_.acks() == v1::ACKS_LEADER) {
      response_.mutable_partitions(index)->set_base_offset(base.value());
      return;
    }
    ++waiting_;
    Wait& wait = waits_[static_cast<size_t>(index)];
    wait.id = replica.id();
    wait.base_offset = base;
    wait.append =
        replica.AwaitCommit(end, [self = shared_from_this(), index](const absl::Status& status) {
          self->Committed(index, status);
        });
  }

  void Committed(int index, const absl::Status& status) {
    // This broker stopped being the leader, and the request timed out before this callback ran.
    if (answer_ == nullptr) return;
    Wait& wait = waits_[static_cast<size_t>(index)];
    wait.append.reset();
    v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
    if (status.ok()) {
      result.set_base_offset(wait.base_offset.value());
    } else {
      *result.mutable_error() = ErrorFromStatus(status);
    }
    if (--waiting_ == 0) Finish();
  }

  void TimeOut(int32_t timeout_ms) {
    timer_.reset();
    for (size_t i = 0; i < waits_.size(); ++i) {
      if (!waits_[i].append) continue;
      if (const ReplicaHandle replica = service_.replicas_.FindForUpdate(waits_[i].id)) {
        replica->CancelWait(*waits_[i].append);
      }
      waits_[i].append.reset();
      *response_.mutable_partitions(static_cast<int>(i))->mutable_error() =
          ErrorFromStatus(MakeError(
              v1::REQUEST_TIMED_OUT,
              absl::StrCat("the leader has stored the records, but not enough in-sync replicas had "
                           "them within ",
                           timeout_ms,
                           " ms. They may still be committed. An idempotent producer can send them "
                           "again safely")));
    }
    waiting_ = 0;
    Finish();
  }

  void Finish() {
    if (timer_) service_.executor_.Cancel(*timer_);
    timer_.reset();
    std::exchange(answer_, nullptr)(std::move(response_));
  }

  ProduceService& service_;
  v1::ProduceRequest request_;
  // The batches of the partitions, until they are in the log.
  std::vector<Buffer> batches_;
  Answer answer_;
  v1::ProduceResponse response_;
  std::vector<Wait> waits_;
  int waiting_ = 0;
  std::optional<TimerId> timer_;
};

// A stream of requests from one client.
class ProduceService::RequestStream : public MessageHandler<ProduceRequest>,
                                      public std::enable_shared_from_this<RequestStream> {
 public:
  using Stream = TypedServerStream<ProduceRequest, v1::ProduceResponse>;

  RequestStream(ProduceService& service, uint64_t number, std::unique_ptr<Stream> stream)
      : service_(service), number_(number), stream_(std::move(stream)) {}

  void Start() { stream_->Start(this); }

  void OnMessage(ProduceRequest request) override {
    const bool silent = request.message.acks() == v1::ACKS_NONE;
    ++unanswered_;
    UpdateReading();
    const Clock& clock = service_.executor_.clock();
    service_.Produce(std::move(request), [&clock, start = clock.Now(), weak = weak_from_this(),
                                          silent](const v1::ProduceResponse& response) {
      const auto self = weak.lock();
      if (self == nullptr) return;
      self->service_.statistics_->Finished(clock.Now() - start, FirstError(response));
      self->Answered(response, silent);
    });
  }

  void OnDrained() override {
    is_client_reading_ = true;
    UpdateReading();
  }

  void OnHalfClose() override {
    half_closed_ = true;
    if (unanswered_ == 0) stream_->Finish(absl::OkStatus());
  }

  // Destroys this object.
  void OnClosed(absl::Status) override {
    closed_ = true;
    service_.streams_.erase(number_);
  }

 private:
  void Answered(const v1::ProduceResponse& response, bool silent) {
    if (closed_) return;
    --unanswered_;
    if (!silent) Send(response);
    UpdateReading();
    if (half_closed_ && unanswered_ == 0) stream_->Finish(absl::OkStatus());
  }

  void Send(const v1::ProduceResponse& response) {
    stream_->Send(response);
    bytes_since_check_ += response.ByteSizeLong();
    if (bytes_since_check_ < kBytesBetweenChecks) return;
    bytes_since_check_ = 0;
    if (stream_->pending_bytes() > 0) is_client_reading_ = false;
  }

  // Stops or continues reading requests, so that neither requests nor responses use unlimited
  // memory.
  void UpdateReading() {
    const bool read = is_client_reading_ && unanswered_ < kMaxUnanswered;
    if (std::exchange(reading_, read) != read) stream_->SetReading(read);
  }

  ProduceService& service_;
  const uint64_t number_;
  const std::unique_ptr<Stream> stream_;
  size_t bytes_since_check_ = 0;
  bool is_client_reading_ = true;
  bool reading_ = true;
  int unanswered_ = 0;
  bool half_closed_ = false;
  bool closed_ = false;
};

ProduceService::ProduceService(ReplicaSet& replicas, ProducerIds& producer_ids, Executor& executor)
    : replicas_(replicas), producer_ids_(producer_ids), executor_(executor) {}

ProduceService::~ProduceService() = default;

void ProduceService::Produce(ProduceRequest request, Answer answer) {
  std::make_shared<Request>(*this, std::move(request), std::move(answer))->Run();
}

void ProduceService::AddMethods(MethodTable& table) {
  statistics_ = table.StatisticsOf(produce_methods::kProduceStreamWithPayloads.name);
  table.Unary<ProduceRequest, v1::ProduceResponse>(
      produce_methods::kProduceWithPayloads, executor_,
      [this](ProduceRequest request, RequestContext, Responder<v1::ProduceResponse> respond) {
        auto shared = std::make_shared<Responder<v1::ProduceResponse>>(std::move(respond));
        Produce(std::move(request),
                [shared](v1::ProduceResponse response) { (*shared)(std::move(response)); });
      });
  table.Stream<ProduceRequest, v1::ProduceResponse>(
      produce_methods::kProduceStreamWithPayloads, executor_,
      [this](std::unique_ptr<RequestStream::Stream> stream) {
        const uint64_t number = ++last_stream_;
        auto requests = std::make_shared<RequestStream>(*this, number, std::move(stream));
        streams_.emplace(number, requests);
        requests->Start();
      });
  table.Unary<v1::InitProducerIdRequest, v1::InitProducerIdResponse>(
      produce_methods::kInitProducerId, executor_,
      [this](v1::InitProducerIdRequest request, RequestContext,
             Responder<v1::InitProducerIdResponse> respond) {
        producer_ids_.Init(request, std::move(respond));
      });
}

}  // namespace conclave::broker
