#include "broker/server/services/partition_reader.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/server/services/partition_lookup.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/record/batch_check.h"
#include "common/record/record_conversion.h"

namespace conclave::broker {
namespace {

absl::Status CheckRange(const Replica& replica, Offset position) {
  const Offset start = replica.log().log_start();
  const Offset end = replica.log().log_end();
  if (position >= start && position <= end) return absl::OkStatus();
  return MakeError(v1::OFFSET_OUT_OF_RANGE,
                   absl::StrCat(replica.name(), ": offset ", position.value(),
                                " is outside of the log, which has the offsets ", start.value(),
                                " to ", end.value()));
}

absl::Status TooLargeToDecode(const Replica& replica, const BatchHeader& header) {
  return MakeError(
      v1::MESSAGE_TOO_LARGE,
      absl::StrCat(
          replica.name(), ": the batch at offsets ", header.base_offset.value(), " to ",
          header.last_offset().value(), " is larger than ", kMostDecodedBytes,
          " bytes when it is decompressed, and brokers do not decode larger ones. Fetch "
          "from offset ",
          header.base_offset.value(),
          " without `decode` and decompress the batch in the client, as the client library "
          "does, or continue at offset ",
          header.next_offset().value()));
}

// Adds the records of `batches` from `position` on to `read`: at most `max_bytes`, but at least one
// record. Returns an error at a malformed batch; the result then ends after that batch. Returns an
// error, too, if the first batch is too large to decode; the result is then empty.
absl::Status Decode(const Replica& replica, const Buffer& batches, Offset position,
                    size_t max_bytes, PartitionRead& read) {
  ASSIGN_OR_RETURN(const auto run, CheckBatchRun(batches));
  for (const PlacedBatch& placed : run) {
    if (read.unpacked_bytes >= kMostDecodedBytes) break;
    const Buffer batch =
        batches.Sub(placed.position, static_cast<size_t>(placed.header.size_bytes()));
    const RecordLimits limits{max_bytes - std::min(max_bytes, read.bytes),
                              /*at_least_one=*/read.bytes == 0, kMostDecodedBytes};
    AppendedRecords appended =
        AppendRecordsWithin(limits, batch, position, *read.result.mutable_records());
    read.unpacked_bytes += appended.unpacked_bytes;
    if (ErrorCodeOf(appended.status) == v1::MESSAGE_TOO_LARGE) {
      // Return the records before this batch. The next read starts with the batch and reports it.
      if (read.bytes > 0) break;
      return TooLargeToDecode(replica, placed.header);
    }
    // Count a batch without matching records as 1 byte, because it moves the position, too.
    read.bytes += std::max<size_t>(appended.bytes, 1);
    position = std::max(position, appended.next);
    read.result.set_next_offset(position.value());
    if (!appended.status.ok()) return appended.status;
    if (position < placed.header.next_offset()) break;
  }
  return absl::OkStatus();
}

absl::Status Read(const Replica& replica, Offset position, size_t max_bytes, bool decode,
                  PartitionRead& read) {
  RETURN_IF_ERROR(CheckRange(replica, position));
  const Offset high_watermark = replica.high_watermark();
  if (position >= high_watermark || max_bytes == 0) return absl::OkStatus();
  ASSIGN_OR_RETURN(auto found, replica.Read(position, max_bytes, high_watermark));
  if (decode) return Decode(replica, found.batches, position, max_bytes, read);
  read.bytes = found.batches.size();
  if (read.bytes > 0) read.result.set_next_offset(found.next_offset.value());
  read.batches = std::move(found.batches);
  return absl::OkStatus();
}

}  // namespace

PartitionRead ReadPartition(const ReplicaSet& replicas, const v1::FetchPartition& partition,
                            Offset position, size_t max_bytes, bool decode) {
  PartitionRead read;
  v1::FetchPartitionResult& result = read.result;
  result.set_topic(partition.topic());
  result.set_topic_id(partition.topic_id());
  result.set_partition(partition.partition());
  result.set_next_offset(position.value());
  const auto leader =
      FindLeader(replicas, {partition.topic(), partition.topic_id(), partition.partition()});
  absl::Status status = leader.status();
  if (leader.ok()) {
    result.set_high_watermark((*leader)->high_watermark().value());
    result.set_log_start_offset((*leader)->log().log_start().value());
    status =
        CheckEpoch(**leader, partition.has_leader_epoch() ? std::optional(partition.leader_epoch())
                                                          : std::nullopt);
    if (status.ok()) status = Read(**leader, position, max_bytes, decode, read);
    (*leader)->CountSent(read.bytes);
  }
  if (!status.ok()) {
    *result.mutable_error() = ErrorFromStatus(status);
    read.failed = true;
  }
  return read;
}

}  // namespace conclave::broker
