#include "tools/console/api/record_methods.h"

#include <algorithm>

#include "client/producer/producer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/mutex.h"
#include "common/network/rpc/fetch_payloads.h"
#include "tools/console/api/leader_requests.h"
#include "tools/console/api/range_scanner.h"

namespace conclave::tools::console {

namespace {

absl::Status CheckLimits(const v1::console::ReadRecordsRequest& request) {
  const auto is_within = [](int64_t value, int64_t most) { return value >= 1 && value <= most; };
  // All users wait while one search runs, and its time grows with the length of its filters.
  constexpr size_t kMaxFilterBytes = 16 << 10;
  if (request.contains().size() + request.field().size() > kMaxFilterBytes)
    return MakeError(v1::INVALID_REQUEST,
                     "the text and the field of a search may have at most 16 KiB");
  const auto has_offsets = [](const v1::console::OffsetRange& range) {
    return range.begin() >= 0 && range.begin() < range.end();
  };
  if (is_within(request.ranges_size(), 128) && std::ranges::all_of(request.ranges(), has_offsets) &&
      is_within(request.max_records(), 500) && is_within(request.max_fetch_bytes(), 8 << 20) &&
      is_within(int64_t{request.max_field_bytes()} * request.max_records() * request.ranges_size(),
                8 << 20)) {
    return absl::OkStatus();
  }
  return MakeError(v1::INVALID_REQUEST,
                   "a step of a search needs 1 to 128 ranges that are not empty, 1 to 500 records "
                   "for each, and at most 8 MiB to fetch and to return");
}

v1::FetchRequest FetchFor(const v1::console::ReadRecordsRequest& request,
                          const RangeScanner& scanner) {
  v1::FetchRequest fetch;
  fetch.set_max_wait_ms(1);
  fetch.set_max_bytes(request.max_fetch_bytes());
  fetch.set_read_committed(!request.uncommitted());
  for (const v1::console::OffsetRange& range : request.ranges()) {
    v1::FetchPartition& partition = *fetch.add_partitions();
    partition.set_topic(request.topic());
    partition.set_partition(range.partition());
    partition.set_offset(scanner.FetchOffset(range));
    partition.set_max_bytes(scanner.FetchBytes());
  }
  return fetch;
}

v1::console::RangeResult ResultOfError(const v1::console::OffsetRange& range, int64_t fetch_offset,
                                       const v1::FetchPartitionResult& fetched) {
  v1::console::RangeResult result;
  *result.mutable_rest() = range;
  if (fetched.error().code() == v1::OFFSET_OUT_OF_RANGE &&
      fetched.log_start_offset() > fetch_offset) {
    // Retention has deleted the beginning of the range meanwhile.
    result.mutable_rest()->set_begin(std::min(fetched.log_start_offset(), range.end()));
  } else {
    *result.mutable_error() = fetched.error();
  }
  return result;
}

client::ProducerRecord RecordToSend(const v1::console::SendRecordRequest& request) {
  client::ProducerRecord record;
  record.topic = request.topic();
  if (request.has_partition()) record.partition = PartitionIndex(request.partition());
  if (request.record().has_key()) record.key = request.record().key();
  if (request.record().has_value()) record.value = request.record().value();
  for (const v1::RecordHeader& header : request.record().headers()) {
    record.headers.emplace_back(header.key(),
                                header.has_value() ? std::optional(header.value()) : std::nullopt);
  }
  return record;
}

}  // namespace

absl::StatusOr<v1::console::ReadRecordsResponse> ReadRecords(
    ClusterConnection& cluster, schemas::RecordDecoder* decoder,
    const v1::console::ReadRecordsRequest& request) {
  RETURN_IF_ERROR(CheckLimits(request));
  ASSIGN_OR_RETURN(const auto metadata, cluster.MetadataOf({request.topic()}));
  const SystemClock clock{};
  RangeScanner scanner(request, decoder, clock);
  auto fetched = CallLeaders(cluster, *metadata, fetch_methods::kFetch, FetchFor(request, scanner));

  // All searches together use one core, one decoder, and the memory for one decompressed batch.
  static Mutex scanning;
  const MutexLock lock(scanning);
  v1::console::ReadRecordsResponse response;
  for (int i = 0; i < request.ranges_size(); ++i) {
    const v1::console::OffsetRange& range = request.ranges(i);
    v1::FetchPartitionResult& partition = *fetched.mutable_partitions(i);
    response.set_fetched_bytes(response.fetched_bytes() + std::ssize(partition.batches()));
    *response.add_ranges() =
        partition.error().code() == v1::NONE
            ? scanner.Scan(range, Buffer(std::move(*partition.mutable_batches())),
                           partition.next_offset())
            : ResultOfError(range, scanner.FetchOffset(range), partition);
  }
  return response;
}

absl::StatusOr<v1::console::SendRecordResponse> SendRecord(
    ClusterConnection& cluster, const v1::console::SendRecordRequest& request) {
  client::ProducerOptions options;
  options.delivery_timeout = kChangeTimeout;
  options.delivery_timeout_name = "the console's time limit";
  options.request_timeout = Duration::Seconds(10);
  ASSIGN_OR_RETURN(const auto delivery,
                   cluster.AwaitNew<client::Producer, client::Delivery>(
                       options, [&](client::Producer& producer, auto done) {
                         const auto finish = std::make_shared<decltype(done)>(std::move(done));
                         const absl::Status accepted = producer.Send(
                             RecordToSend(request),
                             [finish](const client::Delivery& outcome) { (*finish)(outcome); });
                         if (!accepted.ok()) (*finish)(accepted);
                       }));
  if (delivery.outcome_unknown()) {
    return MakeError(ErrorCodeOf(delivery.status), delivery.status.message(),
                     ". Search for the record before you send it again, because it may be stored");
  }
  RETURN_IF_ERROR(delivery.status);
  v1::console::SendRecordResponse response;
  response.set_partition(delivery.partition.partition.value());
  response.set_offset(delivery.offset.value());
  return response;
}

}  // namespace conclave::tools::console
