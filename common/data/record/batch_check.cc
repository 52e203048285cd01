#include "common/data/record/batch_check.h"

#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/record_check.h"
#include "common/data/record/transaction_marker.h"

namespace conclave {
namespace {

// The size of the smallest possible record: seven fields of one byte each.
constexpr int64_t kMinRecordBytes = 7;

constexpr uint16_t kCodecAttributes = 0x07;
constexpr uint16_t kLogAppendTimeAttribute = 0x08;
// The attribute bits that the format defines: codec, timestamp type, transactional, control and
// delete horizon. The broker stores only the codec and the transactional bit as they were sent.
constexpr uint16_t kProducerAttributes = 0x7F;

absl::Status Corrupt(const std::string& what) {
  return MakeError(v1::CORRUPT_MESSAGE, "this is not a valid record batch of format v2: ", what);
}

absl::Status CheckOffsets(const BatchHeader& header) {
  if (header.base_offset.value() < 0) {
    return Corrupt(absl::StrCat("its base offset is ", header.base_offset.value()));
  }
  if (header.last_offset_delta < 0) {
    return Corrupt(absl::StrCat("its last offset delta is ", header.last_offset_delta));
  }
  // The offset after the last record must also fit into 64 bits.
  if (header.base_offset.value() >=
      std::numeric_limits<int64_t>::max() - header.last_offset_delta) {
    return Corrupt(absl::StrCat("its offsets, from ", header.base_offset.value(), ", overflow"));
  }
  if (header.count < 0 || header.count > int64_t{header.last_offset_delta} + 1) {
    return Corrupt(absl::StrCat("it claims to have ", header.count, " records at ",
                                int64_t{header.last_offset_delta} + 1, " offsets"));
  }
  return absl::OkStatus();
}

absl::Status CheckBytes(const BatchHeader& header, const Buffer& batch) {
  const uint32_t crc = ComputeBatchCrc(batch);
  if (crc == header.crc) return absl::OkStatus();
  return WithCause(Corrupt(absl::StrFormat("its CRC is %08x, but the CRC of its bytes is %08x",
                                           header.crc, crc)),
                   v1::Error::CRC_MISMATCH);
}

absl::Status CheckKind(const BatchHeader& header) {
  const auto refuse = [](const std::string& what) { return MakeError(v1::INVALID_RECORD, what); };
  if (header.is_control()) {
    return refuse("only brokers may write control batches, but this one came from a producer");
  }
  if (header.is_transactional() != IsTransactionalProducer(header.producer_id)) {
    return refuse(
        absl::StrCat("producer ", header.producer_id.value(),
                     header.is_transactional()
                         ? " has no transactional id, but the batch is transactional"
                         : " has a transactional id, so its batches must be transactional"));
  }
  if ((header.attributes & ~kProducerAttributes) != 0) {
    return refuse(
        absl::StrFormat("the batch has the attributes 0x%04x; a producer may set only "
                        "those in 0x%04x",
                        header.attributes, kProducerAttributes));
  }
  if (header.count == 0) return refuse("the batch has no records");
  if (header.count != int64_t{header.last_offset_delta} + 1) {
    return refuse(absl::StrCat("the batch has ", header.count,
                               " records and a last offset delta of ", header.last_offset_delta,
                               "; it must be the number of records minus one, because offsets from "
                               "a producer have no gaps"));
  }
  if (header.producer_id.value() < -1) {
    return refuse(absl::StrCat("the producer id is ", header.producer_id.value(),
                               "; use an id from InitProducerId, or -1 for none"));
  }
  if (header.has_producer() && (header.producer_epoch.value() < 0 || header.base_sequence < 0)) {
    return refuse(absl::StrCat("producer ", header.producer_id.value(), " sent epoch ",
                               header.producer_epoch.value(), " and base sequence ",
                               header.base_sequence, "; both start at 0"));
  }
  return absl::OkStatus();
}

absl::StatusOr<RecordSummary> CheckRecordsForTopic(const Buffer& batch, const BatchHeader& header,
                                                   const ProduceLimits& limits) {
  if (!limits.requires_keys) return CheckRecords(batch, header, kMaxUnpackedBytes);
  auto records = CheckRecords(batch, header, kMaxCompactedRecordBytes);
  if (ErrorCodeOf(records.status()) != v1::MESSAGE_TOO_LARGE) return records;
  return MakeError(v1::MESSAGE_TOO_LARGE, "topic \"", std::string(limits.topic),
                   "\" is compacted, so a batch may have at most 32 MiB after decompression. Send "
                   "smaller records or batches");
}

absl::Status CheckKeys(const RecordSummary& records, const BatchHeader& header,
                       const ProduceLimits& limits) {
  if (!limits.requires_keys || !records.first_without_key) return absl::OkStatus();
  const std::string what =
      header.count == 1
          ? "the record has no key"
          : absl::StrCat("record ", *records.first_without_key + 1, " of ", header.count,
                         " in the batch has no key. The batch was not stored");
  return MakeError(v1::INVALID_RECORD, "topic \"", std::string(limits.topic),
                   "\" is compacted, but ", what,
                   ". Give every record a key, or use a topic with cleanup.policy=delete");
}

absl::Status CheckTimestamps(const RecordSummary& records, const ProduceLimits& limits) {
  const auto refuse = [](const std::string& what) {
    return MakeError(v1::INVALID_TIMESTAMP, what);
  };
  const int64_t min = records.min_timestamp_ms;
  const int64_t max = records.max_timestamp_ms;
  if (min < 0) {
    return refuse(absl::StrCat("a record has the timestamp ", min,
                               "; timestamps are milliseconds since 1970, or -1 for none"));
  }
  if (max == kNoTimestamp) return absl::OkStatus();
  const int64_t now = limits.now.unix_millis();
  if (limits.timestamp_after_max && max - now > limits.timestamp_after_max->milliseconds()) {
    return refuse(
        absl::StrCat("timestamp ", max, " is ", max - now,
                     " ms ahead of the broker's clock; message.timestamp.after.max.ms is ",
                     limits.timestamp_after_max->milliseconds(),
                     ". Check the clocks, and that the timestamps are in milliseconds"));
  }
  if (limits.timestamp_before_max && now - min > limits.timestamp_before_max->milliseconds()) {
    return refuse(absl::StrCat("timestamp ", min, " is ", now - min,
                               " ms behind the broker's clock; message.timestamp.before.max.ms is ",
                               limits.timestamp_before_max->milliseconds(),
                               ". Check the clocks, and that the timestamps are in milliseconds"));
  }
  return absl::OkStatus();
}

}  // namespace

ProducedBatch WithHeader(const Buffer& batch, BatchHeader header) {
  std::string front(kBatchHeaderBytes, '\0');
  WriteBatchHeader(header, front.data());
  const Buffer records = batch.Sub(kBatchHeaderBytes, batch.size() - kBatchHeaderBytes);
  uint32_t crc = ComputeBatchCrc(std::string_view(front));
  for (const Slice& slice : records.slices()) crc = ExtendCrc32c(crc, slice.view());
  header.crc = crc;
  StoreBigEndian(crc, front.data() + kBatchCrcAt);
  ProducedBatch corrected{Buffer(std::move(front)), header};
  corrected.bytes.Append(records);
  return corrected;
}

absl::Status CheckBatchHeader(const BatchHeader& header) {
  if (header.magic != kBatchMagic) {
    return Corrupt(absl::StrCat("its magic byte is ", int{header.magic}, ", not 2"));
  }
  if (header.size_bytes() < static_cast<int64_t>(kBatchHeaderBytes)) {
    return Corrupt(absl::StrCat("its length field is ", header.length, ", less than a header"));
  }
  RETURN_IF_ERROR(CheckOffsets(header));
  const int64_t body = header.size_bytes() - static_cast<int64_t>(kBatchHeaderBytes);
  if (header.compression() == Compression::kNone &&
      int64_t{header.count} * kMinRecordBytes > body) {
    return Corrupt(
        absl::StrCat(header.count, " records cannot be in its ", body, " bytes of records"));
  }
  return absl::OkStatus();
}

absl::StatusOr<BatchHeader> CheckBatch(const Buffer& batch) {
  const auto header = ParseBatchHeader(batch, 0);
  if (!header) {
    return Corrupt(
        absl::StrCat("it has ", batch.size(), " bytes, fewer than a header's ", kBatchHeaderBytes));
  }
  RETURN_IF_ERROR(CheckBatchHeader(*header));
  if (header->size_bytes() != static_cast<int64_t>(batch.size())) {
    return Corrupt(absl::StrCat("its length field makes it ", header->size_bytes(),
                                " bytes, but there are ", batch.size(),
                                "; send one batch at a time"));
  }
  RETURN_IF_ERROR(CheckBytes(*header, batch));
  return *header;
}

absl::StatusOr<std::vector<PlacedBatch>> CheckBatchRun(const Buffer& run) {
  std::vector<PlacedBatch> batches;
  const auto refuse = [](size_t position, const std::string& why) {
    return MakeError(v1::CORRUPT_MESSAGE, "at byte ", position, ": ", why);
  };
  for (size_t at = 0; at < run.size();) {
    const auto header = ParseBatchHeader(run, at);
    if (!header) return refuse(at, "the bytes end within a batch's header");
    if (absl::Status status = CheckBatchHeader(*header); !status.ok()) {
      return refuse(at, std::string(status.message()));
    }
    const auto size = static_cast<size_t>(header->size_bytes());
    if (size > run.size() - at) return refuse(at, "the bytes end within a batch");
    if (absl::Status status = CheckBytes(*header, run.Sub(at, size)); !status.ok()) {
      return refuse(at, std::string(status.message()));
    }
    if (!batches.empty() && header->base_offset < batches.back().header.next_offset()) {
      return refuse(at, absl::StrCat("offset ", header->base_offset.value(), " follows offset ",
                                     batches.back().header.last_offset().value()));
    }
    batches.push_back({at, *header});
    at += size;
  }
  return batches;
}

absl::Status CheckCodec(const BatchHeader& header) {
  const auto codec = header.compression();
  if (!codec) {
    return MakeError(v1::UNSUPPORTED_COMPRESSION_TYPE, "compression ", header.attributes & 0x07,
                     " is not a known codec; use none, gzip, snappy, lz4 or zstd");
  }
  return absl::OkStatus();
}

absl::StatusOr<ProducedBatch> CheckProduced(const Buffer& batch, const ProduceLimits& limits) {
  if (batch.size() > limits.max_batch_bytes) {
    return MakeError(v1::MESSAGE_TOO_LARGE, "the batch has ", batch.size(),
                     " bytes; max.message.bytes is ", limits.max_batch_bytes,
                     "; send smaller records or batches, or raise the topic's "
                     "limit ('conclave topic alter TOPIC --set max.message.bytes=N')");
  }
  ASSIGN_OR_RETURN(const auto header, CheckBatch(batch));
  RETURN_IF_ERROR(CheckCodec(header));
  RETURN_IF_ERROR(CheckKind(header));
  ASSIGN_OR_RETURN(const auto records, CheckRecordsForTopic(batch, header, limits));
  RETURN_IF_ERROR(CheckKeys(records, header, limits));
  BatchHeader stored = header;
  stored.attributes &= kCodecAttributes | kTransactionalAttribute;
  if (limits.log_append_time) {
    stored.attributes |= kLogAppendTimeAttribute;
    stored.max_timestamp_ms = limits.now.unix_millis();
  } else {
    RETURN_IF_ERROR(CheckTimestamps(records, limits));
    stored.max_timestamp_ms = records.max_timestamp_ms;
  }
  return stored == header ? ProducedBatch{batch, stored} : WithHeader(batch, stored);
}

}  // namespace conclave
