#ifndef CONCLAVE_BROKER_SERVER_FETCH_LIST_OFFSETS_HANDLER_H_
#define CONCLAVE_BROKER_SERVER_FETCH_LIST_OFFSETS_HANDLER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/segments/segment_view.h"
#include "broker/log/segments/timestamp_search.h"
#include "broker/partition/reads/file_read.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/fetch/fetch_context.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Answers one ListOffsets request. It handles one partition after the other, and searches for
// timestamps and batches on an I/O thread.
//
// Not thread-safe; use it on the shard's executor.
class ListOffsetsHandler {
 public:
  // `on_finished` is called after the response, and may destroy this object. `context` must outlive
  // this object.
  ListOffsetsHandler(const FetchContext& context, v1::ListOffsetsRequest request,
                     const RequestContext& caller, Responder<v1::ListOffsetsResponse> respond,
                     std::function<void()> on_finished);

  // Starts the lookups. May call `on_finished` before it returns.
  void Start() { Advance(); }

 private:
  using Search = FileRead<std::optional<log::TimestampedOffset>>;

  struct TierSearch {
    // Returns false if records have been deleted, or have left the disk, since the search began.
    bool Covers(const Replica& replica) const;

    PartitionId id;
    // [start, end) is the range of offsets in the bucket that the search covers.
    Offset start;
    Offset end;
    Future<absl::StatusOr<std::optional<log::TimestampedOffset>>> running;
    std::optional<absl::StatusOr<std::optional<log::TimestampedOffset>>> result = {};
  };

  void Advance();
  // Fills in `result`, or starts a search. Call it again when the search is done.
  absl::Status LookUp(const v1::ListOffsetsPartition& asked, v1::ListOffsetsResult& result);
  absl::Status SearchFiles(const Replica& replica, const v1::ListOffsetsPartition& asked,
                           std::unique_ptr<Search> finished, v1::ListOffsetsResult& result);
  absl::Status StartSearch(const Replica& replica, const v1::ListOffsetsPartition& asked);
  // Returns the result of the offset search in the bucket. Starts a search if the currently
  // uploaded range has not been searched.
  absl::StatusOr<std::optional<log::TimestampedOffset>> FindInTier(
      const Replica& replica, const v1::ListOffsetsPartition& asked);
  TierSearch StartTierSearch(const Replica& replica, const v1::ListOffsetsPartition& asked) const;
  // Starts the searches in the bucket for the next partitions that ask for `spec`. One after the
  // other, the searches of many partitions would exceed the time limit of the request.
  void SearchAhead(v1::OffsetSpec spec);
  absl::Status CheckDeadline(const Replica& replica) const;
  bool IsWaiting() const { return search_ != nullptr || (tier_search_ && !tier_search_->result); }

  const FetchContext& context_;
  const v1::ListOffsetsRequest request_;
  const ReadClient client_;
  const MonotonicTime deadline_;
  Responder<v1::ListOffsetsResponse> respond_;
  std::function<void()> on_finished_;
  v1::ListOffsetsResponse response_;
  // How many times this request has listed the transaction markers of each partition.
  std::map<PartitionId, int> marker_lists_;
  // The running search in the log files, for the first partition that is not in the response yet.
  std::unique_ptr<Search> search_;
  // The high watermark when the search began.
  Offset searched_until_;
  // The search in the bucket. Timestamps are not sorted, so the records in the bucket are searched
  // before those on the disk.
  std::optional<TierSearch> tier_search_;
  // The searches that SearchAhead() has started, by the position of the partition in the request.
  std::map<int, TierSearch> searches_ahead_;
  uint64_t tier_searches_ = 0;
  // True after a search in the bucket has timed out. The other partitions then do not wait for it.
  bool has_given_up_bucket_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_LIST_OFFSETS_HANDLER_H_
