#include "broker/server/share/share_record_reader.h"

#include <cstdint>
#include <memory>
#include <utility>

#include "broker/server/fetch/partition_read.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {
namespace {

v1::FetchPartition FetchOfRun(const ShareRecordReader::Options& options) {
  v1::FetchPartition asked;
  asked.set_topic_id(options.id.topic.ToBytes());
  asked.set_partition(options.id.index.value());
  asked.set_offset(options.from.value());
  asked.set_max_bytes(static_cast<int32_t>(options.max_bytes));
  return asked;
}

}  // namespace

ShareRecordReader::ShareRecordReader(const FetchContext& context, Options options,
                                     std::function<void()> on_change)
    : context_(context),
      options_(std::move(options)),
      on_change_(std::move(on_change)),
      cursor_(context, *this, FetchOfRun(options_), /*index=*/0,
              {.read_committed = options_.read_committed}) {}

std::optional<absl::StatusOr<ShareReadResult>> ShareRecordReader::Poll() {
  if (decoding_ != nullptr) return std::move(decoded_);
  if (cursor_.IsFileReadDone()) cursor_.FinishFileRead(SIZE_MAX);
  if (!cursor_.HasResult() && !cursor_.ReadFromMemory(options_.max_bytes))
    cursor_.StartFileRead({options_.group}, memory_.emplace(context_.budget).bytes());
  if (!cursor_.HasResult()) return std::nullopt;
  const PartitionRead& read = cursor_.collected();
  if (read.bytes == 0) return read.error;
  if (!options_.decode) return ShareReadResult::OfBatches(read.batches);
  if (IsQuickToDecode(read.batches))
    return ShareReadResult::OfRecords(read.batches, options_.from, options_.max_bytes);
  DecodeOnIoThread();
  return std::nullopt;
}

void ShareRecordReader::DecodeOnIoThread() {
  const auto run = std::make_shared<absl::StatusOr<ShareReadResult>>();
  decoding_ = context_.reads.Run(
      {options_.group},
      [run, batches = cursor_.collected().batches, options = options_] {
        *run = ShareReadResult::OfRecords(batches, options.from, options.max_bytes);
      },
      [this, run] {
        decoded_.emplace(std::move(*run));
        on_change_();
      });
}

}  // namespace conclave::broker
