#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_RECORD_READER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_RECORD_READER_H_

#include <functional>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_cursor.h"
#include "broker/server/share/share_read_result.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Reads one ShareReadResult from memory, from the files or from the bucket.
//
// Not thread-safe; use it on the shard's executor. Destroying it cancels the read.
class ShareRecordReader : private FetchCursor::Owner {
 public:
  struct Options {
    PartitionId id;
    // The share group. The reads of different groups are scheduled round-robin.
    std::string group;
    Offset from;
    size_t max_bytes = 0;
    bool decode = false;
    bool read_committed = false;
  };

  // `on_change` means that Poll() should be called again. It must not destroy this object.
  // `context` must outlive this object.
  ShareRecordReader(const FetchContext& context, Options options, std::function<void()> on_change);

  // Returns nullopt while the read is running. Do not call it again after a result.
  std::optional<absl::StatusOr<ShareReadResult>> Poll();

 private:
  void OnChanged(FetchCursor&) override { on_change_(); }
  void OnFileRead() override { on_change_(); }
  void DecodeOnIoThread();

  const FetchContext& context_;
  const Options options_;
  const std::function<void()> on_change_;
  FetchCursor cursor_;
  std::optional<ReadMemoryLimiter::Share> memory_;
  ReadScheduler::Ticket decoding_;
  std::optional<absl::StatusOr<ShareReadResult>> decoded_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_RECORD_READER_H_
